//! The `/Users` endpoints: one file per operation, with shared code in this module.

mod change;
mod create;
mod delete;
mod fields;
mod password;
mod patch;
mod replace;

pub(crate) use create::handle as create;
pub(crate) use delete::{delete, handle as delete_one};
pub(crate) use patch::{handle as patch_one, patch};
pub(crate) use replace::{handle as replace_one, replace};

use axum::response::Response;
use woad_http::Services;
use woad_identity::UserId;
use woad_identity::access::Right;
use woad_scim_resources::schema::USERS;

use crate::call::Call;
use crate::fault::Fault;
use crate::me::is_told;
use crate::one;

/// The target user of a request, and how much of their record may be changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Access {
    /// Any user's record, changed by a provisioning client.
    Provisioning(UserId),
    /// The caller's own record, excluding the attributes that identify them or grant permissions.
    SelfService(UserId),
}

impl Access {
    pub(crate) const fn id(self) -> UserId {
        match self {
            Self::Provisioning(id) | Self::SelfService(id) => id,
        }
    }

    /// Returns the permission required to change the record.
    const fn right(self) -> Right {
        match self {
            Self::Provisioning(_) => Right::Provision,
            Self::SelfService(id) => Right::ChangeProfile(id),
        }
    }

    /// Returns whether the response to a write includes an attribute. At `/Me` it includes no more than `GET /Me` with
    /// the same token.
    fn tells(self, call: &Call, name: &str) -> bool {
        matches!(self, Self::Provisioning(_)) || is_told(call, name)
    }
}

/// Parses the user ID in the path. A malformed ID yields 404, as does a user who does not exist.
fn named(call: &Call) -> Result<Access, Fault> {
    UserId::parse(call.parameter()).map(Access::Provisioning).map_err(|_| Fault::not_found())
}

/// `GET /Users/{id}` (RFC 7644 §3.4.1).
pub(crate) async fn read_one(services: Services, call: Call) -> Result<Response, Fault> {
    let id = named(&call)?.id();
    one::read(&services, &call, (&USERS, id.0), Right::ReadPeople, |_| true).await
}
