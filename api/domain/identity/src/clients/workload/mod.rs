//! Workload identity: a client authenticates with a token that its platform has issued, such as a Kubernetes service
//! account token (ADR 0069).

mod manage;
mod record;
mod token;

pub use manage::{MAX_WORKLOAD_ISSUERS, WorkloadIssuerError, delete, list, set};
pub use record::WorkloadIssuer;
pub(crate) use record::WorkloadIssuers;
pub(crate) use record::{NO_KEYS, get};
pub use token::{IssuerKeySource, WorkloadToken, WorkloadTokenError};
