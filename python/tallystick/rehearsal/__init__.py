"""The rehearsal behind `tally drill rehearse`. Internal: docs/internals/rehearsal.md describes the modules."""
