//! Demo step: a thousand users in fifty groups are imported through one follower and read back from the other.

use std::time::Instant;

use parking_lot::Mutex;
use serde_json::{Value, json};

use super::DemoCredentials;
use crate::demo::cluster::DemoCluster;
use crate::demo::error::DemoError;
use crate::demo::node::DemoNode;
use crate::demo::oauth;
use crate::demo::reporter::Reporter;
use crate::demo::scim;
use crate::demo::user_flows::{REDIRECT_URI, SCOPE};
use crate::demo::users::{DemoUser, DemoUsers, GROUP_COUNT, USER_COUNT};
use crate::import::records::{DEFAULT_CONCURRENCY, ImportTotals, Progress, RecordImporter, RecordKind};
use crate::realm_export::{ExportError, export_realm};

/// The scopes of the administrator's token.
pub(in crate::demo) const ADMIN_SCOPE: &str =
    "scim:read scim:write registration:read registration:write iam:admin.read iam:admin.write";
/// The lifetime of that token in seconds: about a working day.
const ADMIN_TOKEN_SECONDS: u64 = 6 * 3600;

/// The clients and users created in the realm. Does not implement `Debug`, because it holds secrets.
pub(in crate::demo) struct SeededRealm {
    /// The ID of the public client through which users sign in.
    pub(in crate::demo) public_client_id: String,
    /// The access token of a client that administers the realm.
    pub(in crate::demo) admin_token: String,
    /// The user who administers the realm.
    pub(in crate::demo) administrator: DemoUser,
    pub(in crate::demo) alice: DemoUser,
    pub(in crate::demo) bob: DemoUser,
    /// Further users with a password, who sign in during the last step.
    pub(in crate::demo) members: Vec<DemoUser>,
}

pub(super) async fn run(
    cluster: &DemoCluster,
    credentials: &DemoCredentials,
    users: DemoUsers,
    reporter: &Reporter,
) -> Result<SeededRealm, DemoError> {
    let roles = cluster.fetch_roles().await?;
    let DemoUsers { administrator, alice, bob, members, records } = users;
    let started = Instant::now();
    import_records(&roles.second_follower, credentials, records, reporter).await?;
    verify_export(&roles.first_follower, credentials, reporter).await?;
    let import_node = roles.second_follower.number;
    let export_node = roles.first_follower.number;
    let elapsed = started.elapsed().as_secs_f64();
    reporter.print_result(&format!(
        "{USER_COUNT} users in {GROUP_COUNT} groups were imported on node {import_node} and read back from node {export_node}: {elapsed:.1} s."
    ));

    let public_client = json!({
        "client_name": "Grid Tools", "grant_types": ["authorization_code", "refresh_token"],
        "token_endpoint_auth_method": "none", "redirect_uris": [REDIRECT_URI], "scope": format!("{SCOPE} wlcg"),
    });
    let (public_client, _) = create_client(&roles.second_follower, credentials, public_client, reporter).await?;
    let admin_client = json!({
        "client_name": "User Provisioning", "grant_types": ["client_credentials"], "scope": ADMIN_SCOPE,
        "access_token_validity_seconds": ADMIN_TOKEN_SECONDS,
    });
    let (client, secret) = create_client(&roles.second_follower, credentials, admin_client, reporter).await?;
    let secret = secret.ok_or_else(|| DemoError::CheckFailed("the admin client has no secret".to_owned()))?;
    let admin = DemoCredentials { client_id: client, secret, ..credentials.clone() };
    let token = oauth::request_token_for_scope(&roles.first_follower, &admin, ADMIN_SCOPE).await?;
    if token.value.lifetime_seconds != ADMIN_TOKEN_SECONDS {
        return Err(DemoError::CheckFailed(format!(
            "the administrator's token has a lifetime of {} s",
            token.value.lifetime_seconds
        )));
    }
    let summary = format!("a token for {ADMIN_SCOPE}, valid for {} h", ADMIN_TOKEN_SECONDS / 3600);
    reporter.print_request(&roles.first_follower, "POST /token (client_credentials)", &summary, token.elapsed);
    let user_count = scim::count_users(&roles.leader, &token.value.token).await?;
    if user_count.value != USER_COUNT {
        return Err(DemoError::CheckFailed(format!("SCIM reports {} users", user_count.value)));
    }
    reporter.print_request(
        &roles.leader,
        scim::COUNT_REQUEST,
        &format!("{} users, using that token", user_count.value),
        user_count.elapsed,
    );
    Ok(SeededRealm {
        public_client_id: public_client,
        admin_token: token.value.token,
        administrator,
        alice,
        bob,
        members,
    })
}

async fn import_records(
    node: &DemoNode,
    credentials: &DemoCredentials,
    records: Vec<crate::import::records::RecordLine>,
    reporter: &Reporter,
) -> Result<(), DemoError> {
    let started = Instant::now();
    let count = records.len();
    let progress_reporter = reporter.clone();
    let progress = Progress::new(move |line| progress_reporter.print_detail(&format!("           {line}")));
    let import = RecordImporter {
        admin: node.admin_client(),
        realm: &credentials.realm,
        concurrency: DEFAULT_CONCURRENCY,
        progress: &progress,
        erased: Mutex::default(),
    };
    let mut totals = ImportTotals::default();
    let admin_error = |failure| DemoError::AdminApi { number: node.number, failure: Box::new(failure) };
    import.run(records, &mut totals).await.map_err(admin_error)?;
    if let Some(record_error) = totals.errors.first() {
        return Err(DemoError::CheckFailed(format!(
            "record {} was rejected: {}",
            record_error.line, record_error.reason
        )));
    }
    let created = [RecordKind::Group, RecordKind::User, RecordKind::Membership].map(|kind| totals.counts_for(kind));
    if created != [(GROUP_COUNT, 0), (USER_COUNT, 0), (USER_COUNT, 0)] {
        return Err(DemoError::CheckFailed(format!("not all records were created: {}", totals.to_json())));
    }
    let elapsed = started.elapsed();
    #[expect(clippy::cast_precision_loss, reason = "the count is a few thousand")]
    let rate = count as f64 / elapsed.as_secs_f64();
    let number = node.number;
    let socket = node.socket_name();
    reporter.print_event(
        &format!(
            "{USER_COUNT} users, {GROUP_COUNT} groups, {USER_COUNT} memberships to node {number} ({socket}): {rate:.0} writes/s"
        ),
        elapsed,
    );
    Ok(())
}

async fn verify_export(node: &DemoNode, credentials: &DemoCredentials, reporter: &Reporter) -> Result<(), DemoError> {
    let started = Instant::now();
    let progress = Progress::Hidden;
    let mut bytes = Vec::new();
    let counts = export_realm(node.admin_client(), &credentials.realm, &mut bytes, &progress).await;
    let counts = counts.map_err(|export_error| match export_error {
        ExportError::Node(failure) => DemoError::AdminApi { number: node.number, failure: Box::new(failure) },
        ExportError::Write(error) => DemoError::Io(error),
    })?;
    // Each user has two memberships, because members of a subgroup are also members of its parent group.
    if (counts.groups, counts.users, counts.memberships) != (GROUP_COUNT, USER_COUNT, 2 * USER_COUNT) {
        return Err(DemoError::CheckFailed(format!("node {} has {counts:?}", node.number)));
    }
    let summary = format!(
        "{} users, {} groups, {} memberships, {} KiB of JSON lines without passwords",
        counts.users,
        counts.groups,
        counts.memberships,
        bytes.len() / 1024
    );
    if bytes.windows(8).any(|window| window == b"password") {
        return Err(DemoError::CheckFailed("the export contains a password field".to_owned()));
    }
    reporter.print_event(&format!("read back from node {}: {summary}", node.number), started.elapsed());
    Ok(())
}

async fn create_client(
    node: &DemoNode,
    credentials: &DemoCredentials,
    client: Value,
    reporter: &Reporter,
) -> Result<(String, Option<String>), DemoError> {
    let started = Instant::now();
    let path = format!("/v1/realms/{}/clients", credentials.realm);
    let name = client.get("client_name").and_then(Value::as_str).unwrap_or_default().to_owned();
    let id = name.to_lowercase().replace(' ', "-");
    let created = node.call_admin(super::build_create_client_request(&credentials.realm, &id, client)).await?;
    let text_at = |pointer: &str| created.pointer(pointer).and_then(Value::as_str).map(str::to_owned);

    reporter.print_request(node, &format!("POST {path}"), &format!("client {id}, {name}"), started.elapsed());
    Ok((id, text_at("/client_secret")))
}
