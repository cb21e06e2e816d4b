//! Looks up a single user and their groups.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use tokio::time::timeout;
use woad_identity::text::fold;
use woad_identity::user::Managed;
use woad_identity_sources::{Kind, Said, Source, setting};
use zeroize::Zeroizing;

use super::connection::{Connection, Pages};
use super::entry::{Entry, SID, parts_of};
use super::filter::{and_any, equal, equal_to_read};
use super::{apart, connect};
use crate::fault::Fault;
use crate::remote::Remote;

/// The timeout of a whole lookup, including the wait for a connection.
const LONGEST: Duration = Duration::from_secs(10);
/// The number of groups whose parents are queried with one filter.
const PER_FILTER: usize = 50;
/// The maximum number of groups read for one user.
const MAX_GROUPS: usize = 10_000;

/// The key by which a user is looked up.
#[derive(Clone, Debug)]
pub(crate) enum Wanted {
    /// The name that the user signs in with.
    Login(String),
    /// The user's external ID.
    Id(String),
}

impl Wanted {
    /// Returns the key for a user who already has an account.
    pub(crate) fn known(source: &Source, managed: &Managed) -> Self {
        if source.kind == Kind::Ldap && !managed.external_id.is_empty() {
            Self::Id(managed.external_id.clone())
        } else {
            Self::Login(managed.login.clone())
        }
    }
}

/// The result of looking up a user.
pub(crate) enum Looked {
    Nobody,
    WrongPassword,
    Found(Said),
}

/// Returns the names of the user attributes to read.
pub(crate) fn attributes(remote: &Remote) -> Vec<String> {
    let mut names = remote.mapping.names();
    if remote.source().is_on(setting::ACTIVE_DIRECTORY) {
        names.extend(["userAccountControl", "accountExpires", "primaryGroupID", "objectSid"]);
    }
    names.into_iter().map(str::to_owned).collect()
}

/// Returns the base DN for group searches.
pub(crate) fn group_base(source: &Source) -> &str {
    Some(source.text(setting::GROUP_BASE)).filter(|base| !base.is_empty()).unwrap_or(source.text(setting::BASE))
}

/// Returns whether groups list their members by user name, as in POSIX, rather than by distinguished name.
pub(super) fn lists_names(source: &Source) -> bool {
    source.text(setting::GROUP_MEMBER).eq_ignore_ascii_case("memberUid")
}

/// Returns the value by which groups list this user.
pub(super) fn as_member<'a>(source: &Source, entry: &'a Entry) -> &'a str {
    if lists_names(source) { entry.first("uid").unwrap_or_default() } else { &entry.dn }
}

/// Converts an entry into source attributes, combining the groups that a search found with those that the entry itself
/// names.
pub(crate) fn said(source: &Source, entry: Entry, mut groups: Vec<String>, now_ms: u64) -> Said {
    let name = |dn: &String| Some(parts_of(dn).first()?.split_once('=')?.1.to_owned());
    groups.extend(entry.all(source.text(setting::GROUPS_FROM)).iter().filter_map(name));
    let disabled = source.is_on(setting::ACTIVE_DIRECTORY) && entry.is_disabled(now_ms);
    Said { id: None, claims: entry.into_claims(), groups: Some(groups), disabled }
}

async fn find(remote: &Remote, connection: &mut Connection, wanted: &Wanted) -> Result<Option<Entry>, Fault> {
    let source = remote.source();
    let logins = || source.words(setting::LOGIN_ATTRIBUTES);
    let any: Vec<String> = match wanted {
        Wanted::Login(login) => logins().map(|name| equal(name, login)).collect(),
        Wanted::Id(id) => vec![equal_to_read(source.text(setting::ID_FROM), id)],
    };
    let (filter, attributes) = (and_any(source.text(setting::FILTER), any), attributes(remote));
    let (mut found, _) =
        Pages::new(remote, (source.text(setting::BASE), &filter), &attributes).up_to(connection, 2).await?;
    if let Wanted::Login(login) = wanted {
        // Servers ignore spaces and other differences, and each such spelling would get its own count of wrong
        // passwords.
        let is_it = |value: &String| fold::user_name(value) == fold::user_name(login);
        found.retain(|entry| logins().any(|name| entry.all(name).iter().any(is_it)));
    }
    if found.len() > 1 {
        tracing::warn!(manager = %source.id, "several directory entries have the same name or ID, so none of them is used");
        return Ok(None);
    }
    Ok(found.pop())
}

/// Returns the names of a user's groups, including the groups that those are nested in.
async fn groups(remote: &Remote, connection: &mut Connection, person: &Entry) -> Result<Vec<String>, Fault> {
    let source = remote.source();
    let (filter, member) = (source.text(setting::GROUP_FILTER), source.text(setting::GROUP_MEMBER));
    if filter.is_empty() || !remote.mapping.decides() {
        return Ok(Vec::new());
    }
    let name = [source.text(setting::GROUP_NAME).to_owned()];
    let mut level = vec![equal(member, as_member(source, person))];
    level.extend(person.primary_group().map(|sid| equal_to_read(SID, &sid)));
    let mut found: BTreeMap<String, Option<String>> = BTreeMap::new();
    for _ in 0..=if lists_names(source) { 0 } else { source.number(setting::NESTING) } {
        let mut above = Vec::new();
        for some in level.chunks(PER_FILTER) {
            let filter = and_any(filter, some.iter().cloned());
            let (groups, _) =
                Pages::new(remote, (group_base(source), &filter), &name).up_to(connection, MAX_GROUPS).await?;
            for group in groups {
                if found.insert(group.dn.clone(), group.first(&name[0]).map(str::to_owned)).is_none() {
                    above.push(equal(member, &group.dn));
                }
            }
            if found.len() >= MAX_GROUPS {
                return Err(Fault::Answer(format!("a user is in more than {MAX_GROUPS} groups")));
            }
        }
        level = above;
    }
    Ok(found.into_values().flatten().collect::<BTreeSet<_>>().into_iter().collect())
}

async fn look(remote: &Remote, wanted: &Wanted, password: Option<&str>, now_ms: u64) -> Result<Looked, Fault> {
    let _place = remote.pool.places.acquire().await;
    let mut connection = connect(remote).await?;
    let looked = match (find(remote, &mut connection, wanted).await?, password) {
        (None, _) => Looked::Nobody,
        (Some(entry), Some(password)) if !connection.accepts(remote, &entry.dn, password).await? => {
            Looked::WrongPassword
        }
        (Some(entry), _) => {
            let groups = groups(remote, &mut connection, &entry).await?;
            Looked::Found(said(remote.source(), entry, groups, now_ms))
        }
    };
    remote.pool.keep(connection);
    Ok(looked)
}

/// Looks up a user and, if a password is given, verifies it.
pub(crate) async fn look_up(
    remote: &Arc<Remote>,
    wanted: Wanted,
    password: Option<Zeroizing<String>>,
    now_ms: u64,
) -> Result<Looked, Fault> {
    let remote = Arc::clone(remote);
    let work = apart(async move { look(&remote, &wanted, password.as_ref().map(|it| it.as_str()), now_ms).await });
    timeout(LONGEST, work).await.unwrap_or(Err(Fault::Timeout))
}
