//! Looking one person up, with their groups.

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

/// How long all of it may take, with the wait for a connection.
const LONGEST: Duration = Duration::from_secs(10);
/// Groups whose parents are asked for by one filter.
const PER_FILTER: usize = 50;
/// Groups of one person that are read.
const MAX_GROUPS: usize = 10_000;

/// Who is looked for.
#[derive(Clone, Debug)]
pub(crate) enum Wanted {
    /// Whoever signs in by this name.
    Login(String),
    /// Whoever has this lasting id.
    Id(String),
}

impl Wanted {
    /// Somebody who has an account.
    pub(crate) fn known(source: &Source, managed: &Managed) -> Self {
        if source.kind == Kind::Ldap && !managed.external_id.is_empty() {
            Self::Id(managed.external_id.clone())
        } else {
            Self::Login(managed.login.clone())
        }
    }
}

/// What was found.
pub(crate) enum Looked {
    Nobody,
    WrongPassword,
    Found(Said),
}

/// The attributes of people that are read.
pub(crate) fn attributes(remote: &Remote) -> Vec<String> {
    let mut names = remote.mapping.names();
    if remote.source().is_on(setting::ACTIVE_DIRECTORY) {
        names.extend(["userAccountControl", "accountExpires", "primaryGroupID", "objectSid"]);
    }
    names.into_iter().map(str::to_owned).collect()
}

/// Below which entry groups are.
pub(crate) fn group_base(source: &Source) -> &str {
    Some(source.text(setting::GROUP_BASE)).filter(|base| !base.is_empty()).unwrap_or(source.text(setting::BASE))
}

/// Whether groups list their members by user name, as POSIX has it, and not by distinguished name.
pub(super) fn lists_names(source: &Source) -> bool {
    source.text(setting::GROUP_MEMBER).eq_ignore_ascii_case("memberUid")
}

/// By what groups list this person.
pub(super) fn as_member<'a>(source: &Source, entry: &'a Entry) -> &'a str {
    if lists_names(source) { entry.first("uid").unwrap_or_default() } else { &entry.dn }
}

/// What an entry says, with the groups that a search has found; without a search, those that it names itself.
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
        // Servers ignore blanks and more. Each such spelling would have a count of wrong passwords of its own.
        let is_it = |value: &String| fold::user_name(value) == fold::user_name(login);
        found.retain(|entry| logins().any(|name| entry.all(name).iter().any(is_it)));
    }
    if found.len() > 1 {
        tracing::warn!(manager = %source.id, "several entries of a directory have the same name or id, so none of them counts");
        return Ok(None);
    }
    Ok(found.pop())
}

/// The names of somebody's groups, and of the groups that these are in.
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
                return Err(Fault::Answer(format!("somebody is in more than {MAX_GROUPS} groups")));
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

/// Finds somebody and, if one is given, checks their password.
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
