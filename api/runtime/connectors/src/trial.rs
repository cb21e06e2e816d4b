//! Tests an identity source's settings before they are saved: the connection, and how they map a user.

use std::sync::Arc;
use std::time::Duration;

use raft_store_core::{Freshness, Read as _, StoreError, TxDecision, View};
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::{Map, Value};
use tokio::time::timeout;
use woad_identity::{Class, ManagerId, RealmId, Refusal, realm};
use woad_identity_sources::provider::Vouched;
use woad_identity_sources::{Change, Claims, Kind, NotChanged, Preview, Said, draft, setting};

use crate::fault::Fault;
use crate::ldap::{self, Connection, Looked, Pages, Wanted};
use crate::remote::Remote;
use crate::saml;
use crate::write::Asker;

/// The total timeout for all servers of a directory, or for all metadata feeds.
const LONGEST: Duration = Duration::from_secs(8);

/// The result of a connection test. The counts are null if no directory was searched.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(rename = "ConnectionTest")]
pub struct Findings {
    /// The number of users on the first page of a search.
    pub people: Option<usize>,
    /// The number of groups on the first page of a search.
    pub groups: Option<usize>,
    /// Whether there are more pages.
    pub more: bool,
}

/// The reason that a connection test or preview failed, or that settings were not saved.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Failure {
    /// The settings are invalid.
    #[error(transparent)]
    Settings(#[from] NotChanged),
    /// The settings are valid, but the source does not work with them.
    #[error("the test failed: {0}")]
    Test(String),
    /// There is no user to preview.
    #[error("{0}")]
    Nobody(String),
}

impl Refusal for Failure {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::Settings(refused) => refused.kind(),
            Self::Test(_) => (Class::Unfit, "test-failed"),
            Self::Nobody(_) => (Class::Unfit, "nobody-to-preview"),
        }
    }

    fn field(&self) -> Option<&'static str> {
        if let Self::Settings(refused) = self { refused.field() } else { None }
    }
}

/// The result of a test. Inner error: see [`Failure`]. Outer error: the caller lacks permission, or the store failed.
pub type Tried<T> = Result<Result<T, Failure>, StoreError>;

fn tried<T>(result: Result<Result<T, Failure>, Fault>) -> Tried<T> {
    match result {
        Ok(answer) => Ok(answer),
        Err(Fault::Store(error)) => Err(error),
        Err(Fault::Setting(invalid)) => Ok(Err(NotChanged::from(invalid).into())),
        Err(fault) => Ok(Err(Failure::Test(fault.to_string()))),
    }
}

/// Returns a connector with the settings that a change would produce, and the current time.
async fn drafted(
    asker: &Asker<'_>,
    at: (&RealmId, &ManagerId),
    change: &Change,
) -> Result<Result<(Arc<Remote>, u64), Failure>, Fault> {
    let change = &crate::with_key(asker, at.0, change.clone()).await?;
    let look = |view: &View<'_>| Ok((draft(view, at, change, &asker.caller)?, view.now().0));
    Ok(match asker.view(Freshness::Linearizable, look).await? {
        (Ok(source), now_ms) => Ok((Remote::new(asker.services, &source)?, now_ms)),
        (Err(refused), _) => Err(refused.into()),
    })
}

/// Runs a search on each of the directory's servers.
async fn directory(remote: Arc<Remote>) -> Result<Findings, Fault> {
    let (source, none) = (remote.source(), ["1.1".to_owned()]);
    let mut findings = Findings::default();
    for server in source.words(setting::SERVERS) {
        let at_server = async {
            let mut connection = Connection::open(&remote, server).await?;
            let people = Pages::new(&remote, (source.text(setting::BASE), source.text(setting::FILTER)), &none);
            let (people, more) = people.up_to(&mut connection, 1).await?;
            let (filter, mut found) =
                (source.text(setting::GROUP_FILTER), Findings { people: Some(people.len()), groups: None, more });
            if !filter.is_empty() {
                let (groups, more) =
                    Pages::new(&remote, (ldap::group_base(source), filter), &none).up_to(&mut connection, 1).await?;
                (found.groups, found.more) = (Some(groups.len()), found.more || more);
            }
            Ok(found)
        };
        findings = at_server.await.map_err(|fault| Fault::Server(server.to_owned(), Box::new(fault)))?;
    }
    Ok(findings)
}

async fn connection(remote: &Arc<Remote>, now_ms: u64) -> Result<Findings, Fault> {
    let source = remote.source();
    if source.has_endpoint() {
        remote.try_endpoint().await?;
    }
    if source.kind == Kind::Oidc {
        remote.try_credentials()?;
        remote.keys(&remote.discover().await?).await?;
    }
    if source.kind == Kind::Saml {
        timeout(LONGEST, saml::test(remote, now_ms / 1000)).await.unwrap_or(Err(Fault::Timeout))?;
    }
    if source.kind != Kind::Ldap {
        return Ok(Findings::default());
    }
    timeout(LONGEST, ldap::apart(directory(Arc::clone(remote)))).await.unwrap_or(Err(Fault::Timeout))
}

/// Connects with the settings that a change would produce. Writes nothing.
///
/// # Errors
/// See [`Tried`].
pub async fn test(asker: &Asker<'_>, at: (&RealmId, &ManagerId), change: &Change) -> Tried<Findings> {
    let found = async {
        match drafted(asker, at, change).await? {
            Ok((remote, now_ms)) => connection(&remote, now_ms).await.map(Ok),
            Err(refused) => Ok(Err(refused)),
        }
    };
    tried(Box::pin(found).await)
}

/// Runs the test that precedes saving a change. A disabled source is not contacted.
///
/// # Errors
/// See [`Tried`].
pub async fn before_saving(asker: &Asker<'_>, at: (&RealmId, &ManagerId), change: &Change) -> Tried<()> {
    let found = async {
        match drafted(asker, at, change).await? {
            Ok((remote, now_ms)) if remote.source().is_on(setting::ENABLED) => {
                connection(&remote, now_ms).await.map(|_| Ok(()))
            }
            drafted => Ok(drafted.map(drop)),
        }
    };
    tried(Box::pin(found).await)
}

async fn previewed(
    asker: &Asker<'_>,
    (remote, now_ms): (Arc<Remote>, u64),
    subject: &str,
) -> Result<Result<Preview, Failure>, Fault> {
    let (source, nobody) = (remote.source(), |why: &str| Ok(Err(Failure::Nobody(why.to_owned()))));
    let (said, account) = if source.kind == Kind::Ldap {
        match ldap::look_up(&remote, Wanted::Login(subject.trim().to_owned()), None, now_ms).await? {
            Looked::Found(said) => (said, None),
            _ => return nobody("the directory has no user with this name under base that matches filter"),
        }
    } else {
        let Ok(claims) = serde_json::from_str::<Map<String, Value>>(subject) else {
            return nobody("this identity source cannot be queried without the user: pass their claims as a JSON object");
        };
        let said = Said { claims: Claims::of_json(&claims), ..Said::default() };
        (said, Vouched::of_claims(source, claims).filter(|_| source.kind.is_oauth()).map(|vouched| vouched.account))
    };
    let mut person = match remote.mapping.person(&said) {
        Ok(person) => person,
        Err(why) => return nobody(&why.to_string()),
    };
    if !remote.complete(&mut person).await? {
        return Err(Fault::Answer("the endpoint does not know this user (404)".to_owned()));
    }
    let shown = asker.services.store.transact(&asker.request, |tx| {
        let Some(realm) = realm::get(tx, &source.realm)? else { return Ok(TxDecision::NoWrite(None)) };
        Ok(woad_identity_sources::preview(tx, &realm, source, (&said, &person, account.as_ref()), &asker.caller)?
            .map(Some))
    });
    shown.await?.answer.map(Ok).ok_or(Fault::Changed)
}

/// Shows how the source would map a user after a change. For a directory, `subject` is a user name; otherwise it is a
/// JSON object of claims. Writes nothing.
///
/// # Errors
/// See [`Tried`].
pub async fn preview(asker: &Asker<'_>, at: (&RealmId, &ManagerId), change: &Change, subject: &str) -> Tried<Preview> {
    let found = async {
        match drafted(asker, at, change).await? {
            Ok(drafted) => previewed(asker, drafted, subject).await,
            Err(refused) => Ok(Err(refused)),
        }
    };
    tried(Box::pin(found).await)
}
