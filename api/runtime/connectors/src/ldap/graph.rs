//! All groups of a directory and their members, loaded for a sync.

use std::collections::BTreeSet;

use aws_lc_rs::digest::{SHA256, digest};
use woad_identity_sources::{Source, setting};

use super::connection::{Connection, Pages};
use super::entry::{Entry, SID, parts_of};
use super::person::{as_member, group_base, lists_names};
use crate::fault::Fault;
use crate::remote::Remote;

/// A hash that identifies a member, so that a membership takes 24 bytes however long the names are.
type Member = [u8; 16];

/// The groups of a directory and their direct memberships.
#[derive(Default)]
pub(crate) struct Graph {
    /// Each group's name, and its key as a member of other groups.
    groups: Vec<(Option<String>, Member)>,
    /// Sorted pairs of a member and the index of one of its groups.
    memberships: Vec<(Member, usize)>,
}

fn hashed(kind: &str, text: &str) -> Member {
    let (mut member, hash) = (Member::default(), digest(&SHA256, format!("{kind} {text}").as_bytes()));
    member.iter_mut().zip(hash.as_ref()).for_each(|(to, from)| *to = *from);
    member
}

fn by_dn(dn: &str) -> Member {
    // `uniqueMember` may have a unique identifier after the name (RFC 4517 §3.3.21).
    let dn = dn.rsplit_once("#'").filter(|_| dn.ends_with("'B")).map_or(dn, |(dn, _)| dn);
    hashed("dn", &parts_of(dn).join("\0").to_lowercase())
}

fn member(source: &Source, listed: &str) -> Member {
    if lists_names(source) { hashed("uid", listed) } else { by_dn(listed) }
}

impl Graph {
    /// Loads all groups from the directory.
    pub(crate) async fn read(remote: &Remote, connection: &mut Connection) -> Result<Self, Fault> {
        let (source, mut graph) = (remote.source(), Self::default());
        let filter = source.text(setting::GROUP_FILTER);
        if filter.is_empty() || !remote.mapping.decides() {
            return Ok(graph);
        }
        let (name, members) = (source.text(setting::GROUP_NAME), source.text(setting::GROUP_MEMBER));
        let sid = source.is_on(setting::ACTIVE_DIRECTORY).then_some("objectSid");
        let attributes: Vec<String> = [name, members].into_iter().chain(sid).map(str::to_owned).collect();
        let mut pages = Pages::new(remote, (group_base(source), filter), &attributes);
        while let Some(page) = pages.next(connection).await? {
            for group in page {
                let listed = group.all(members).iter().map(|listed| member(source, listed));
                let place = graph.groups.len();
                graph
                    .memberships
                    .extend(listed.chain(group.first(SID).map(|sid| hashed(SID, sid))).map(|it| (it, place)));
                graph.groups.push((group.first(name).map(str::to_owned), by_dn(&group.dn)));
            }
        }
        graph.memberships.sort_unstable();
        Ok(graph)
    }

    /// Returns the names of all groups.
    pub(crate) fn names(&self) -> impl Iterator<Item = &str> {
        self.groups.iter().filter_map(|(name, _)| name.as_deref())
    }

    fn of_member(&self, member: Member) -> impl Iterator<Item = usize> {
        let from = self.memberships.partition_point(|(other, _)| *other < member);
        let rest = self.memberships.get(from..).unwrap_or_default();
        rest.iter().take_while(move |(other, _)| *other == member).map(|(_, place)| *place)
    }

    /// Returns the names of a user's groups, including the groups that those are nested in.
    pub(crate) fn groups_of(&self, source: &Source, person: &Entry) -> Vec<String> {
        let mut level = vec![member(source, as_member(source, person))];
        level.extend(person.primary_group().map(|sid| hashed(SID, &sid)));
        let mut found = BTreeSet::new();
        for _ in 0..=source.number(setting::NESTING) {
            let above = level.iter().flat_map(|member| self.of_member(*member)).filter(|place| found.insert(*place));
            level = above.filter_map(|place| Some(self.groups.get(place)?.1)).collect();
        }
        found.into_iter().filter_map(|place| self.groups.get(place)?.0.clone()).collect()
    }
}
