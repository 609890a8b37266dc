"""Walks a graph that a function describes."""

from collections.abc import Callable, Iterable


def reached[Node](starts: Iterable[Node], next_of: Callable[[Node], Iterable[Node]]) -> set[Node]:
    """The starts, and all that `next_of` leads to from them."""
    found = set(starts)
    waiting = list(found)
    while waiting:
        new = set(next_of(waiting.pop())) - found
        found |= new
        waiting += new
    return found
