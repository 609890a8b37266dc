// The entry point of org.muster.transactions.
#include <muster/sdk/plugin.hpp>

#include "coordinator.hpp"

MUSTER_PLUGIN(MUSTER_GROUP_PROTOCOL(muster::transactions::Transactions, "transactions"));
