//! Tests VOMS on three nodes with the clients used at grid sites. Also tests every access method on one node, for a
//! user who was suspended on another.

mod access_methods;
mod clients;
mod fixture;
mod link_requests;
mod proxy_api;
mod realm_deletion;
mod rules_and_hooks;
