//! System tests which verify that a node survives floods of connections, slow clients, large requests and wrong
//! credentials.

#![expect(clippy::indexing_slicing, reason = "a test may stop at the first surprise")]

mod brute_force;
mod descriptors;
mod fixture;
mod frames;
mod idle;
mod memory;
mod password_hashing;
mod rate_limit;
mod slow;
