//! Why somebody has which FQAN, and how a token says the same.

use raft_store_core::{Abort, Read, Stored};

use super::fqan::{Fqan, Kind, NoFqan};
use super::record::Vos;
use crate::group;
use crate::ids::UserId;

/// How one of a person's groups shows in certificates and tokens.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GroupExplained {
    /// Its full name, `vo/a`.
    pub group: String,
    /// Its FQAN and when it is told, or why it has none.
    pub fqan: Result<(Fqan, Kind), NoFqan>,
    /// The scope by which a WLCG token names the group.
    pub scope: String,
}

/// The groups of a VO that somebody is in now, by full name.
pub(crate) fn explain(read: &impl Read, vo: &Stored<Vos>, user: UserId) -> Result<Vec<GroupExplained>, Abort> {
    let (realm, name) = &vo.key;
    let explained = group::groups_of(read, realm, user)?.into_iter().map(|group| GroupExplained {
        fqan: Fqan::of(name, &vo.row, &group),
        scope: if group.optional { format!("wlcg.groups:/{}", group.full_name) } else { "wlcg.groups".to_owned() },
        group: group.full_name,
    });
    Ok(explained.filter(|one| one.fqan != Err(NoFqan::Outside)).collect())
}
