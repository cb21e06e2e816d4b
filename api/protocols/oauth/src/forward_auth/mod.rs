//! Forward authentication for nginx, Traefik and Caddy: the check that a proxy requests, and the paths below `/.woad/`
//! that it passes on from the application's origin.

pub(crate) mod browser;
pub(crate) mod check;
mod original_request;

#[cfg(test)]
mod revocation_test;
#[cfg(test)]
mod testing;
#[cfg(test)]
mod tests;
