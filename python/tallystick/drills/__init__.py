"""Failover drills in which a whole machine fails: laptop-lost and laptop-frozen. See docs/reference/drills.md."""
