//! System tests of the routine uses of backups: verifying that they can be restored, recovering a deleted group, and
//! creating copies for testing.

mod copy_for_tests;
mod drill;
mod extract;
mod world;
