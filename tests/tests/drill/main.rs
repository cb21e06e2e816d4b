//! System tests of the routine uses of backups: verifying that they can be restored, recovering a deleted group, and
//! creating copies for testing.

mod extract;
mod fixture;
mod restore_drill;
mod scrub;
