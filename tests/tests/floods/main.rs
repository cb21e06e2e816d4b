//! System tests which verify that a node survives floods of connections, slow clients, large requests and wrong
//! credentials.

mod brute_force;
mod descriptors;
mod fixture;
mod frames;
mod idle;
mod memory;
mod password_hashing;
mod rate_limit;
mod slow;
