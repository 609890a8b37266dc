/* Since ABI 0.9. Bits that a group protocol may add to MUSTER_RUN_DRY or MUSTER_RUN_SHADOW in
 * muster_run_settings.purpose, to learn what a result means for the members' loads. */
#ifndef MUSTER_ABI_MEASURED_RUN_H
#define MUSTER_ABI_MEASURED_RUN_H

/* The view in the result has `loads`, even if the assignor did not ask for them and saw none. If
 * the host has no recent produce rates, the run starts a second later, with new ones. */
#define MUSTER_RUN_MEASURED 0x100U
/* The host only starts to measure the view's produce rates, so that a later run need not wait. The
 * assignor is not called, and the task ends as a withdrawn one. */
#define MUSTER_RUN_SAMPLE_ONLY 0x200U

#endif
