//! Migration from another server: its data is read into a [`ImportPlan`], which is sent to a node and produces a
//! [`ImportReport`].
//!
//! The source is read completely before anything is written, so that a problem with the source as a whole stops the
//! import in time.

mod dump;
mod email_forecast;
pub(crate) mod file;
pub(crate) mod indigo;
pub(crate) mod keycloak;
mod plan;
pub(crate) mod records;
mod redirect_uris;
mod report;
pub(crate) mod scim;
mod send;
pub(crate) mod voms;

pub(crate) use email_forecast::EmailForecast;
pub(crate) use plan::ImportPlan;
pub(crate) use report::{ImportReport, RowVerdict};
pub(crate) use send::PlanSender;
