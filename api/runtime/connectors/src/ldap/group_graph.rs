//! All groups of a directory and their members, loaded for a sync.

use std::collections::BTreeSet;

use aws_lc_rs::digest::{SHA256, digest};
use woad_identity_sources::{SourceConfig, source_setting};

use super::connection::{LdapConnection, PagedSearch};
use super::entry::{LdapEntry, SID, split_dn};
use super::lookup::{group_base, lists_members_by_uid, member_value};
use crate::connector::SourceConnector;
use crate::error::ConnectorError;

/// A hash that identifies a member, so that a membership takes 24 bytes however long the names are.
type MemberKey = [u8; 16];

/// The groups of a directory and their direct memberships.
#[derive(Default)]
pub(crate) struct GroupGraph {
    /// Each group's name, and its key as a member of other groups.
    groups: Vec<(Option<String>, MemberKey)>,
    /// Sorted pairs of a member and the index of one of its groups.
    memberships: Vec<(MemberKey, usize)>,
}

fn hash_key(kind: &str, text: &str) -> MemberKey {
    let mut member = MemberKey::default();
    let hash = digest(&SHA256, format!("{kind} {text}").as_bytes());
    member.iter_mut().zip(hash.as_ref()).for_each(|(to, from)| *to = *from);
    member
}

fn dn_key(dn: &str) -> MemberKey {
    // `uniqueMember` may have a unique identifier after the name (RFC 4517 §3.3.21).
    let dn = dn.rsplit_once("#'").filter(|_| dn.ends_with("'B")).map_or(dn, |(dn, _)| dn);
    hash_key("dn", &split_dn(dn).join("\0").to_lowercase())
}

fn member_key(source: &SourceConfig, listed: &str) -> MemberKey {
    if lists_members_by_uid(source) { hash_key("uid", listed) } else { dn_key(listed) }
}

impl GroupGraph {
    /// Loads all groups from the directory.
    pub(crate) async fn load(
        connector: &SourceConnector,
        connection: &mut LdapConnection,
    ) -> Result<Self, ConnectorError> {
        let source = connector.source();
        let mut graph = Self::default();
        let filter = source.text(source_setting::GROUP_FILTER);
        if filter.is_empty() || !connector.mapping.is_authoritative() {
            return Ok(graph);
        }
        let name = source.text(source_setting::GROUP_NAME);
        let members = source.text(source_setting::GROUP_MEMBER);
        let sid = source.is_on(source_setting::ACTIVE_DIRECTORY).then_some("objectSid");
        let attributes: Vec<String> = [name, members].into_iter().chain(sid).map(str::to_owned).collect();
        let mut pages = PagedSearch::new(connector, group_base(source), filter, &attributes);
        while let Some(page) = pages.next_page(connection).await? {
            for group in page {
                let listed = group.values(members).iter().map(|listed| member_key(source, listed));
                let index = graph.groups.len();
                graph
                    .memberships
                    .extend(listed.chain(group.first(SID).map(|sid| hash_key(SID, sid))).map(|value| (value, index)));
                graph.groups.push((group.first(name).map(str::to_owned), dn_key(&group.dn)));
            }
        }
        graph.memberships.sort_unstable();
        Ok(graph)
    }

    /// Returns the names of all groups.
    pub(crate) fn names(&self) -> impl Iterator<Item = &str> {
        self.groups.iter().filter_map(|(name, _)| name.as_deref())
    }

    fn direct_groups(&self, member: MemberKey) -> impl Iterator<Item = usize> {
        let from = self.memberships.partition_point(|(other, _)| *other < member);
        let rest = self.memberships.get(from..).unwrap_or_default();
        rest.iter().take_while(move |(other, _)| *other == member).map(|(_, index)| *index)
    }

    /// Returns the names of a user's groups, including the groups that those are nested in.
    pub(crate) fn groups_of(&self, source: &SourceConfig, user: &LdapEntry) -> Vec<String> {
        let mut level = vec![member_key(source, member_value(source, user))];
        level.extend(user.primary_group().map(|sid| hash_key(SID, &sid)));
        let mut visited = BTreeSet::new();
        for _ in 0..=source.number(source_setting::NESTING) {
            let parents =
                level.iter().flat_map(|member| self.direct_groups(*member)).filter(|index| visited.insert(*index));
            level = parents.filter_map(|index| Some(self.groups.get(index)?.1)).collect();
        }
        visited.into_iter().filter_map(|index| self.groups.get(index)?.0.clone()).collect()
    }
}
