"""The container image of a test."""

import glob
import shutil

from pods import ROOT

import case
from control_plane import run


def make_image(build, work):
    """Makes the image from a package of the build; its file system is bundle/rootfs in `work`."""
    if not (shutil.which("mmdebstrap") and shutil.which("umoci")):
        case.skip("needs mmdebstrap and umoci: apt-get install -y mmdebstrap umoci")
    run("rm", "-rf", f"{work}/image", f"{work}/bundle", f"{work}/packages")
    run("cpack", "--config", f"{build}/CPackConfig.cmake", "-B", f"{work}/packages", "-D", "CPACK_COMPONENTS_ALL=server")
    run(f"{ROOT}/tools/kubernetes/image", "--out", f"{work}/image", "--tag", "test", *glob.glob(f"{work}/packages/*.deb"))
    run("umoci", "unpack", "--image", f"{work}/image:test", f"{work}/bundle")
