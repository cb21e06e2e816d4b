//! System tests of roles, access decisions, events, configuration as code, and the token verification libraries.
#![expect(clippy::indexing_slicing, reason = "a test may stop at the first surprise")]

mod as_code;
mod decisions;
mod events;
mod libraries;
mod sites;
mod tokens;
mod world;
