//! The `/Users` endpoints: one file per operation, with shared code in this module.

mod create;
mod delete;
mod fields;
mod get;
mod password;
mod patch;
mod replace;
mod update;

pub(crate) use create::handle as create;
pub(crate) use delete::{delete, handle as handle_delete};
pub(crate) use get::read_one;
pub(crate) use patch::{handle as handle_patch, patch};
pub(crate) use replace::{handle as handle_replace, replace};

use woad_identity::UserId;
use woad_identity::access::Permission;

use crate::call::ScimCall;
use crate::error::ScimApiError;
use crate::me::is_visible;
use crate::path::ResourcePath;

/// The target user of a request, and how much of their record may be changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum UserAccess {
    /// Any user's record, changed by a provisioning client.
    Provisioning(UserId),
    /// The caller's own record, excluding the attributes that identify them or grant permissions.
    SelfService(UserId),
}

impl UserAccess {
    pub(crate) const fn id(self) -> UserId {
        match self {
            Self::Provisioning(id) | Self::SelfService(id) => id,
        }
    }

    /// Returns the permission required to change the record.
    const fn permission(self) -> Permission {
        match self {
            Self::Provisioning(_) => Permission::Provision,
            Self::SelfService(id) => Permission::UpdateProfile(id),
        }
    }

    /// Returns whether the response to a write includes an attribute. At `/Me` it includes no more than `GET /Me` with
    /// the same token.
    fn is_visible(self, call: &ScimCall, name: &str) -> bool {
        matches!(self, Self::Provisioning(_)) || is_visible(call, name)
    }
}

/// Parses the user ID in the path. A malformed ID yields 404, as does a user who does not exist.
fn access_from_path(path: &ResourcePath) -> Result<UserAccess, ScimApiError> {
    UserId::parse(&path.id).map(UserAccess::Provisioning).map_err(|_| ScimApiError::not_found())
}
