//! Roles, decisions and events, as applications meet them.
#![expect(clippy::indexing_slicing, reason = "a test may stop at the first surprise")]

mod decisions;
mod events;
mod tokens;
mod world;
