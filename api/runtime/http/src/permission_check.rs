//! The permission check for reads that open their own views.

use woad_identity::access::Permission;
use woad_identity::{Caller, RealmId};

/// A permission that a caller must have in a realm. It is checked again in each view that a read opens.
#[derive(Clone, Copy)]
pub struct PermissionCheck<'a> {
    /// The realm that is read.
    pub realm: &'a RealmId,
    /// The caller on whose behalf the realm is read.
    pub caller: &'a Caller,
    /// The permission that the read requires.
    pub permission: Permission,
}
