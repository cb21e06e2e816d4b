//! The realm, users, groups and client of `woad dev`, created in one transaction.

use raft_store_core::{AbortError, Freshness, Store, StoreRequest, Tx};
use tokio::task::{JoinHandle, spawn_blocking};
use woad_identity::access::{Permission, authorize_read};
use woad_identity::authentication::password::{HashParams, PasswordHash, hash};
use woad_identity::clients::client::{self, ClientPatch, NewClient};
use woad_identity::realms::realm::{self, ClientRegistrationPolicy, HostName, Issuer, NewRealm, Settings};
use woad_identity::tokens::keys::{GeneratedKey, SigningAlg, generate};
use woad_identity::transaction_step::{self, HandlerError, TransactionStep as _};
use woad_identity::users::group::{self, NewGroup};
use woad_identity::users::user::{self, Email, NameParts, NewUser, Provenance, UserPatch};
use woad_identity::{Caller, ClientId, DomainError, GroupId, Kid, RealmId, UserId};

use super::DevError;
use super::settings::{CLIENT_ID, DevSettings, random_bytes};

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
const SCOPES: &str = "openid profile email address phone offline_access groups wlcg.groups";
/// The ports of the post-logout redirect URIs, which are matched exactly.
const LOGOUT_PORTS: [u16; 6] = [3000, 4200, 5000, 5173, 8000, 8080];

/// The background task that computes the keys and the password hash.
pub(super) type PreparationTask = JoinHandle<Result<KeysAndPassword, DevError>>;

/// The initial contents of the store.
pub(super) struct SeedData {
    settings: DevSettings,
    redirect_uris: Vec<String>,
}

/// The signing keys and the password hash, which take a few hundred ms to compute.
pub(super) struct KeysAndPassword {
    keys: Vec<GeneratedKey>,
    password: PasswordHash,
}

impl KeysAndPassword {
    fn generate(password: &str) -> Result<Self, DevError> {
        let generate_key = |alg: SigningAlg| {
            let kid = format!("{}-{:016x}", alg.name().to_ascii_lowercase(), u64::from_be_bytes(random_bytes()?));
            Ok::<_, DevError>(generate(alg, Kid::parse(&kid)?)?)
        };
        let keys = SigningAlg::REQUIRED.into_iter().map(generate_key).collect::<Result<_, _>>()?;
        let password = hash(HashParams::default(), random_bytes()?, password).map_err(DomainError::from)?;
        Ok(Self { keys, password })
    }
}

/// Builds an email address for the user, because libraries expect one.
fn build_email(user: &str) -> Email {
    let local_part: String =
        user.chars().filter(|c| c.is_ascii_alphanumeric() || matches!(c, '.' | '-' | '_')).collect();
    let value = if user.contains('@') {
        user.to_owned()
    } else {
        format!("{}@example.org", if local_part.is_empty() { "user" } else { &local_part })
    };
    Email { value, primary: true, verified: true, ..Email::default() }
}

fn build_user_patch(user: &str) -> UserPatch {
    let mut chars = user.chars();
    let given_name = chars.next().into_iter().flat_map(char::to_uppercase).chain(chars).collect();
    UserPatch {
        user_name: Some(user.to_owned()),
        name: Some(NameParts { given: given_name, family: "Example".to_owned(), ..NameParts::default() }),
        emails: Some(vec![build_email(user)]),
        ..UserPatch::default()
    }
}

impl SeedData {
    /// Creates the seed. `redirect_uris` are added to the client's default ones.
    pub(super) fn new(settings: DevSettings, redirect_uris: &[String]) -> Self {
        Self { settings, redirect_uris: redirect_uris.to_vec() }
    }

    /// Starts generating the keys and hashing the password, which takes longer than creating the store.
    pub(super) fn prepare(&self) -> PreparationTask {
        let password = self.settings.password.clone();
        spawn_blocking(move || KeysAndPassword::generate(&password))
    }

    /// Creates the records that are missing from the store.
    pub(super) async fn apply(&self, store: &Store, prepared: Option<PreparationTask>) -> Result<(), DevError> {
        let id = RealmId::parse(REALM)?;
        let request = StoreRequest::new("dev");
        let existing =
            store.view(&request, Freshness::Linearizable, |view| Ok(realm::get(view, &id)?.is_some())).await?;
        if existing.value {
            return self.add_redirect_uris(store, &id).await;
        }
        let secrets = prepared.unwrap_or_else(|| self.prepare()).await??;
        let new = self.build_realm(id)?;
        let secret_key = random_bytes()?;
        let user = UserId::from_random(random_bytes()?);
        let second = UserId::from_random(random_bytes()?);
        let team = GroupId::from_random(random_bytes()?);
        let leads_group_id = GroupId::from_random(random_bytes()?);
        let client =
            NewClient { id: ClientId::parse(CLIENT_ID)?, fields: self.build_client(), dynamically_registered: false };
        let secret = self.settings.secret()?;
        let caller = Caller::system();
        let seeded = store.transact(&request, |tx| {
            transaction_step::run_all(tx, |tx: &mut Tx<'_>| {
                realm::create(tx, &new, &secrets.keys, &secret_key, &caller).into_result()?;
                let realm = realm::get(tx, &new.id)?
                    .ok_or_else(|| AbortError::corrupt("the realm that was just created is missing"))?;
                let mut groups = vec![(user, leads_group_id)];
                let mut users = vec![(user, &self.settings.user)];
                if let Some(name) = &self.settings.second_user {
                    users.push((second, name));
                    groups.push((second, team));
                }
                for (id, name) in users {
                    let new_user =
                        NewUser { id, fields: build_user_patch(name), provenance: Provenance::Administrator };
                    user::create(tx, &realm, &new_user, Some(&secrets.password), &caller).into_result()?;
                }
                for (id, parent, name) in [(team, None, TEAM), (leads_group_id, Some(team), "leads")] {
                    let new = NewGroup { id, parent, name: name.to_owned(), ..NewGroup::default() };
                    group::create(tx, &realm.key, &new, &caller).into_result()?;
                }
                for (id, group) in groups {
                    group::add_member(tx, &realm.key, id, group, None, Provenance::Administrator, &caller)
                        .into_result()?;
                }
                client::create(tx, &realm, &client, &secret, &caller).into_result()?;
                Ok::<_, HandlerError<DomainError>>(())
            })
        });
        seeded.await?.value.map_err(|error| self.to_dev_error(error))
    }

    async fn add_redirect_uris(&self, store: &Store, id: &RealmId) -> Result<(), DevError> {
        let client = ClientId::parse(CLIENT_ID)?;
        let caller = Caller::system();
        let request = StoreRequest::new("dev");
        let added = store.transact(&request, |tx| {
            transaction_step::run_all(tx, |tx: &mut Tx<'_>| {
                let Some(realm) = realm::get(tx, id)? else { return Ok(()) };
                let existing = authorize_read(tx, id, &caller, Permission::ReadRealm)?.client(&client)?;
                let Some(mut uris) = existing.map(|existing| existing.row.redirect_uris) else { return Ok(()) };
                let missing: Vec<String> =
                    self.redirect_uris.iter().filter(|uri| !uris.contains(uri)).cloned().collect();
                if !missing.is_empty() {
                    uris.extend(missing);
                    let patch = ClientPatch { redirect_uris: Some(uris), ..ClientPatch::default() };
                    client::update(tx, &realm, &client, &patch, &caller).into_result()?;
                }
                Ok::<_, HandlerError<DomainError>>(())
            })
        });
        added.await?.value.map_err(|error| self.to_dev_error(error))
    }

    /// Converts a domain error, attributing it to the option that caused it. All other values are built in.
    fn to_dev_error(&self, error: DomainError) -> DevError {
        if error.field == Some("redirect_uris") && !self.redirect_uris.is_empty() {
            let invalid: Vec<&str> =
                self.redirect_uris.iter().map(String::as_str).filter(|uri| !client::is_redirect_uri(uri)).collect();
            DevError::InvalidRedirectUri(invalid.join(" "))
        } else {
            error.into()
        }
    }

    fn build_realm(&self, id: RealmId) -> Result<NewRealm, DevError> {
        let parse_host = |name| HostName::parse(&self.settings.host(name));
        let hosts = [parse_host("localhost"), parse_host("127.0.0.1"), parse_host("[::1]")]
            .into_iter()
            .filter_map(Result::ok)
            .collect();
        let issuer = Issuer::parse(&self.settings.issuer())?;
        // Allows testing clients that use dynamic registration.
        let settings = Settings { client_registration: ClientRegistrationPolicy::Anyone, ..Settings::default() };
        Ok(NewRealm { id, issuer, hosts, display_name: "Development".to_owned(), settings })
    }

    fn build_client(&self) -> ClientPatch {
        let defaults =
            REDIRECT_HOSTS.iter().flat_map(|host| REDIRECT_PATHS.iter().map(move |path| format!("{host}{path}")));
        let mut redirect_uris: Vec<String> = defaults.collect();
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
