"""The drills that lose a whole machine: laptop-lost and laptop-frozen. See docs/reference/drills.md."""
