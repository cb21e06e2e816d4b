//! Explains why a user has each FQAN, and how a token expresses the same group.

use raft_store_core::{AbortError, Read, StoredRecord};

use super::fqan::{Fqan, FqanKind, NoFqanReason};
use super::record::Vos;
use crate::ids::UserId;
use crate::users::group;

/// An explanation of how one of a user's groups appears in attribute certificates and tokens.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GroupExplanation {
    /// The group's full name, such as `vo/a`.
    pub group: String,
    /// The group's FQAN and when it is issued, or the reason why the group has no FQAN.
    pub fqan: Result<(Fqan, FqanKind), NoFqanReason>,
    /// The scope that makes a WLCG token include the group.
    pub scope: String,
}

/// Explains a user's current groups in a VO, sorted by full name.
pub(crate) fn explain(
    read: &dyn Read,
    vo: &StoredRecord<Vos>,
    user: UserId,
) -> Result<Vec<GroupExplanation>, AbortError> {
    let (realm, name) = &vo.key;
    let explained = group::effective_groups(read, realm, user)?.into_iter().map(|group| GroupExplanation {
        fqan: Fqan::from_group(name, &vo.row, &group),
        scope: if group.optional { format!("wlcg.groups:/{}", group.full_name) } else { "wlcg.groups".to_owned() },
        group: group.full_name,
    });
    Ok(explained.filter(|entry| entry.fqan != Err(NoFqanReason::OutsideVo)).collect())
}
