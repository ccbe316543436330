"""`python3 -m tallystick FILE.py` runs a strategy program."""

import sys

from .runner import main

sys.exit(main(sys.argv[1:]))
