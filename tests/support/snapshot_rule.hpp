// The compile-time rule that prevents references into a temporary snapshot.
#pragma once

#include <utility>

namespace muster::testing {

template <class Handle>
concept Dereferenceable =
    requires { *std::declval<Handle>(); } || requires { std::declval<Handle>().operator->(); };

template <class Handle>
concept OnlyNamedCanBeDereferenced = Dereferenceable<const Handle&> && !Dereferenceable<Handle>;

}  // namespace muster::testing
