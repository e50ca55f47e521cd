"""The processor time of commands, with all their descendants. It needs Linux."""
import ctypes
import os
import resource
import statistics
from collections.abc import Callable

PR_SET_CHILD_SUBREAPER = 36


def adopt_orphans() -> None:
    """So the ledger's background process becomes a child of this one, and its time counts."""
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)


def await_orphans() -> None:
    try:
        while True:
            os.wait()
    except ChildProcessError:
        pass


def medians_of_turns(turns: list[list[float]]) -> list[float]:
    """Each turn has one cost for each contender."""
    return [statistics.median(column) for column in zip(*turns)]


def own_cost_ms(step: Callable[[], object]) -> float:
    """Without the processes that outlive the step."""
    before = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
    step()
    return 1000 * (sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before)


def cost_ms(step: Callable[[], object]) -> float:
    """With the orphans that the step leaves, and without earlier ones."""
    await_orphans()
    return own_cost_ms(step) + own_cost_ms(await_orphans)
