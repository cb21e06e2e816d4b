//! Moving a site over: what another server holds is read into a [`Plan`], which is sent to a node, and ends in a [`Report`].
//!
//! A source is read whole before anything is written, so that what can't be right as a whole stops an import in time.

mod dump;
pub(crate) mod file;
pub(crate) mod indigo;
pub(crate) mod keycloak;
mod plan;
pub(crate) mod records;
mod report;
pub(crate) mod scim;
mod send;
pub(crate) mod voms;

pub(crate) use plan::Plan;
pub(crate) use report::{Report, Verdict};
pub(crate) use send::Sender;
