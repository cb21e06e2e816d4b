//! The realm, users, groups and client of `woad dev`, created in one transaction.

use raft_store_core::{Abort, Freshness, Request, Store, Tx};
use tokio::task::{JoinHandle, spawn_blocking};
use woad_identity::access::{Right, see};
use woad_identity::client::{self, ClientPatch, NewClient};
use woad_identity::group::{self, NewGroup};
use woad_identity::keys::{GeneratedKey, SigningAlg, generate};
use woad_identity::password::{HashParams, PasswordHash, hash};
use woad_identity::realm::{self, HostName, Issuer, NewRealm, Registrants, Settings};
use woad_identity::step::{self, Step as _, Stop};
use woad_identity::user::{self, Email, Name, NewUser, Provenance, UserPatch};
use woad_identity::{Caller, ClientId, DomainError, GroupId, Kid, RealmId, UserId};

use super::DevError;
use super::application::{Application, CLIENT, random};

/// The realm ID.
pub(super) const REALM: &str = "dev";
/// The hosts of redirect URIs that may use any port.
const REDIRECT_HOSTS: [&str; 2] = ["http://localhost", "http://127.0.0.1"];
/// The paths of redirect URIs that are registered by default: typical hand-written ones, and those of common libraries.
pub(super) const REDIRECT_PATHS: [&str; 11] = [
    "/callback",
    "/",
    "/auth/callback",
    "/oauth/callback",
    "/oauth2/callback",
    "/oidc/callback",
    "/oidc/callback/",
    "/signin-oidc",
    "/redirect_uri",
    "/api/auth/callback/woad",
    "/login/oauth2/code/woad",
];
/// The group that both users are in, for trying group-based permissions.
pub(super) const TEAM: &str = "team";
/// The subgroup that only the first user is in.
pub(super) const LEADS: &str = "team/leads";
/// The scopes that the application may request.
const SCOPES: &str = "openid profile email address phone offline_access wlcg.groups";
/// The ports of the post-logout redirect URIs, which are matched exactly.
const LOGOUT_PORTS: [u16; 6] = [3000, 4200, 5000, 5173, 8000, 8080];

/// The provenance of the users' data.
const BY: Provenance = Provenance::Administrator;

/// The background task that computes the keys and the password hash.
pub(super) type Preparation = JoinHandle<Result<KeysAndPassword, DevError>>;

/// The initial contents of the store.
pub(super) struct Seed {
    application: Application,
    redirect_uris: Vec<String>,
}

/// The signing keys and the password hash, which take a few hundred ms to compute.
pub(super) struct KeysAndPassword {
    keys: Vec<GeneratedKey>,
    password: PasswordHash,
}

impl KeysAndPassword {
    fn make(password: &str) -> Result<Self, DevError> {
        let key = |alg: SigningAlg| {
            let kid = format!("{}-{:016x}", alg.name().to_ascii_lowercase(), u64::from_be_bytes(random()?));
            Ok::<_, DevError>(generate(alg, Kid::parse(&kid)?)?)
        };
        let keys = SigningAlg::FIRST.into_iter().map(key).collect::<Result<_, _>>()?;
        let password = hash(HashParams::default(), random()?, password).map_err(DomainError::from)?;
        Ok(Self { keys, password })
    }
}

/// Builds an email address for the user, because libraries expect one.
fn email(user: &str) -> Email {
    let plain: String = user.chars().filter(|c| c.is_ascii_alphanumeric() || matches!(c, '.' | '-' | '_')).collect();
    let value = if user.contains('@') {
        user.to_owned()
    } else {
        format!("{}@example.org", if plain.is_empty() { "user" } else { &plain })
    };
    Email { value, primary: true, verified: true, ..Email::default() }
}

fn person(user: &str) -> UserPatch {
    let mut letters = user.chars();
    let given = letters.next().into_iter().flat_map(char::to_uppercase).chain(letters).collect();
    UserPatch {
        user_name: Some(user.to_owned()),
        name: Some(Name { given, family: "Example".to_owned(), ..Name::default() }),
        emails: Some(vec![email(user)]),
        ..UserPatch::default()
    }
}

impl Seed {
    /// Creates the seed. `redirect_uris` are added to the client's default ones.
    pub(super) fn new(application: Application, redirect_uris: &[String]) -> Self {
        Self { application, redirect_uris: redirect_uris.to_vec() }
    }

    /// Starts generating the keys and hashing the password, which takes longer than creating the store.
    pub(super) fn prepare(&self) -> Preparation {
        let password = self.application.password.clone();
        spawn_blocking(move || KeysAndPassword::make(&password))
    }

    /// Creates the records that are missing from the store.
    pub(super) async fn fill(&self, store: &Store, prepared: Option<Preparation>) -> Result<(), DevError> {
        let id = RealmId::parse(REALM)?;
        let request = Request::new("dev");
        let known = store.view(&request, Freshness::Linearizable, |view| Ok(realm::get(view, &id)?.is_some())).await?;
        if known.answer {
            return self.add_redirect_uris(store, &id).await;
        }
        let made = prepared.unwrap_or_else(|| self.prepare()).await??;
        let new = self.realm(id)?;
        let (secret_key, user, second) = (random()?, UserId::from_random(random()?), UserId::from_random(random()?));
        let (team, leads) = (GroupId::from_random(random()?), GroupId::from_random(random()?));
        let client = NewClient { id: ClientId::parse(CLIENT)?, fields: self.client(), dynamically_registered: false };
        let secret = self.application.secret()?;
        let caller = Caller::system();
        let filled = store.transact(&request, |tx| {
            step::all(tx, |tx: &mut Tx<'_>| {
                realm::create(tx, &new, &made.keys, &secret_key, &caller).step()?;
                let realm = realm::get(tx, &new.id)?.ok_or_else(|| Abort::corrupt("a new realm is missing"))?;
                let mut groups = vec![(user, leads)];
                let mut people = vec![(user, &self.application.user)];
                if let Some(name) = &self.application.second {
                    people.push((second, name));
                    groups.push((second, team));
                }
                for (id, name) in people {
                    let person = NewUser { id, fields: person(name), provenance: BY };
                    user::create(tx, &realm, &person, Some(&made.password), &caller).step()?;
                }
                for (id, parent, name) in [(team, None, TEAM), (leads, Some(team), "leads")] {
                    let new = NewGroup { id, parent, name: name.to_owned(), ..NewGroup::default() };
                    group::create(tx, &realm.key, &new, &caller).step()?;
                }
                for (id, group) in groups {
                    group::add_member(tx, &realm.key, id, group, None, BY, &caller).step()?;
                }
                client::create(tx, &realm, &client, &secret, &caller).step()?;
                Ok::<_, Stop<DomainError>>(())
            })
        });
        filled.await?.answer.map_err(|refused| self.told(refused))
    }

    async fn add_redirect_uris(&self, store: &Store, id: &RealmId) -> Result<(), DevError> {
        let (client, caller) = (ClientId::parse(CLIENT)?, Caller::system());
        let request = Request::new("dev");
        let added = store.transact(&request, |tx| {
            step::all(tx, |tx: &mut Tx<'_>| {
                let Some(realm) = realm::get(tx, id)? else { return Ok(()) };
                let known = see(tx, id, &caller, Right::ReadRealm)?.client(&client)?;
                let Some(mut uris) = known.map(|known| known.row.redirect_uris) else { return Ok(()) };
                let more: Vec<String> = self.redirect_uris.iter().filter(|uri| !uris.contains(uri)).cloned().collect();
                if !more.is_empty() {
                    uris.extend(more);
                    let patch = ClientPatch { redirect_uris: Some(uris), ..ClientPatch::default() };
                    client::update(tx, &realm, &client, &patch, &caller).step()?;
                }
                Ok::<_, Stop<DomainError>>(())
            })
        });
        added.await?.answer.map_err(|refused| self.told(refused))
    }

    /// Converts a domain error, attributing it to the option that caused it. All other values are built in.
    fn told(&self, refused: DomainError) -> DevError {
        if refused.field == Some("redirect_uris") && !self.redirect_uris.is_empty() {
            let bad: Vec<&str> =
                self.redirect_uris.iter().map(String::as_str).filter(|uri| !client::is_redirect_uri(uri)).collect();
            DevError::RedirectUri(bad.join(" "))
        } else {
            refused.into()
        }
    }

    fn realm(&self, id: RealmId) -> Result<NewRealm, DevError> {
        let host = |name| HostName::parse(&self.application.host(name));
        let hosts = [host("localhost"), host("127.0.0.1"), host("[::1]")].into_iter().filter_map(Result::ok).collect();
        let issuer = Issuer::parse(&self.application.issuer())?;
        // Allows testing clients that use dynamic registration.
        let settings = Settings { client_registration: Registrants::Anyone, ..Settings::default() };
        Ok(NewRealm { id, issuer, hosts, display_name: "Development".to_owned(), settings })
    }

    fn client(&self) -> ClientPatch {
        let usual =
            REDIRECT_HOSTS.iter().flat_map(|host| REDIRECT_PATHS.iter().map(move |path| format!("{host}{path}")));
        let mut redirect_uris: Vec<String> = usual.collect();
        for uri in &self.redirect_uris {
            if !redirect_uris.contains(uri) {
                redirect_uris.push(uri.clone());
            }
        }
        let logout = LOGOUT_PORTS.iter().flat_map(|port| ["", "/"].map(|end| format!("http://localhost:{port}{end}")));
        let grants = ["authorization_code", "refresh_token", "client_credentials"];
        ClientPatch {
            client_name: Some("Your application".to_owned()),
            redirect_uris: Some(redirect_uris),
            post_logout_redirect_uris: Some(logout.collect()),
            grant_types: Some(grants.map(str::to_owned).into()),
            scope: Some(SCOPES.to_owned()),
            allow_introspection: Some(true),
            ..ClientPatch::default()
        }
    }
}
