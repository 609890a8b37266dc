/* A claim by which a group protocol sees requests before the group's own protocol does. */
#ifndef MUSTER_ABI_SCREENING_H
#define MUSTER_ABI_SCREENING_H

/* A value of muster_api_claim.creates, for a group-scoped claim of a plugin that has check_join and
 * no facet. Its `decide` gets the API's requests first, whoever owns the id, and hands on those
 * that it does not serve. That includes the requests that check_join holds or refuses, unless the
 * creating protocol's `refuse` reports an error of the request itself. A host that does not know
 * this value refuses the plugin. */
#define MUSTER_CLAIM_SCREENS 2

#endif
