"""Faults of a server's machine: a stalled or failing disk, a suspension, a name with two addresses. See machine_faults.cc."""

import ctypes
import mmap
import os
import tempfile

import case


class _Shared(ctypes.Structure):
    _fields_ = [(name, ctypes.c_int64) for name in ("suspended_s", "disk_stalls", "stalled_syncs", "writeback_fails", "writebacks",
                                                    "threads_fail", "directory_syncs_fail", "accept_error", "watch_error",
                                                    "all_syncs_stall")]


def faulty_machine(directory):
    """Returns the faults, whose fields a test reads and writes, and the `environment` of a server that suffers them."""
    descriptor, path = tempfile.mkstemp(dir=directory)
    os.ftruncate(descriptor, ctypes.sizeof(_Shared))
    faults = _Shared.from_buffer(mmap.mmap(descriptor, 0))
    os.close(descriptor)
    default = os.path.join(os.path.dirname(case.programs["server"]), "..", "lib", "libmachine_faults.so")
    library = os.environ.get("GOSSAMER_FAULTS_LIBRARY", default)
    assert os.path.exists(library), f"no {library}: build the target machine_faults"
    return faults, {"LD_PRELOAD": library, "GOSSAMER_FAULTS": path}
