//! Tests users on three nodes: single-use credentials, the device flow, unique names, suspension, password guessing and
//! permissions.

mod device_flow;
mod fixture;
mod immediate_revocation;
mod password_guessing;
mod permissions;
mod roles;
mod single_use;
mod suspension;
mod uniqueness;
mod view_as_user;
mod woadctl_login;
