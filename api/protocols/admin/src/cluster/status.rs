//! The cluster status as seen by this node. Never waits for other nodes.

use axum::Json;
use raft_store_core::cluster::DiskSpace;
use raft_store_core::health::{ClusterHealth, HealthFinding};
use raft_store_core::{AbortError, Freshness, Read as _, StoredRecord, View};
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::backup::BackupStatus;
use woad_http::Problem;
use woad_identity::events::audit::archive::{self, AuditChainStatus};
use woad_identity::realms::realm::{self, HostName, Realms};
use woad_identity::restore;

use super::consistency::ConsistencyStatusView;
use crate::call::AdminCall;

/// Maximum number of held end times or reverted restrictions to count, so that a status request never waits for a long
/// list.
const MAX_COUNTED: usize = 1000;

#[derive(Serialize, JsonSchema)]
#[expect(clippy::struct_excessive_bools, reason = "independent flags, each shown to operators by name")]
#[schemars(rename = "MemberView")]
struct ClusterMemberView {
    id: u64,
    peer_address: String,
    voter: bool,
    /// Whether the member is a read replica, which never votes.
    reader: bool,
    /// The member that this one was admitted to replace.
    replaces: Option<u64>,
    leader: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    matched: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    last_ack_ms: Option<u64>,
    /// The number of calls from the reporting node, one per second, that the member has missed since it last responded.
    missed_calls: u32,
    disk: Option<&'static str>,
    /// The highest cluster level that the member supports.
    #[serde(rename = "supports")]
    supported_level: Option<u32>,
    version: Option<String>,
    #[serde(rename = "behind")]
    lost_data: bool,
}

/// A key rotation in progress.
#[derive(Serialize, JsonSchema)]
struct RotationView {
    #[serde(rename = "what")]
    subject: String,
    stage: String,
    since_ms: u64,
    waiting_for: Vec<u64>,
}

/// A problem that needs an operator's attention.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "FindingView")]
struct HealthFindingView {
    /// A stable identifier for the kind of finding.
    code: &'static str,
    /// The affected member.
    node: Option<u64>,
    #[serde(rename = "what")]
    message: String,
    /// The recommended action.
    remedy: String,
    /// How long the problem has lasted, if known.
    seconds: Option<u64>,
}

/// The health of the whole cluster. Every reachable node reports the same.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "HealthView")]
struct ClusterHealthView {
    /// `healthy`, `degraded` or `no quorum`.
    condition: &'static str,
    summary: String,
    findings: Vec<HealthFindingView>,
}

impl From<ClusterHealth> for ClusterHealthView {
    fn from(health: ClusterHealth) -> Self {
        let findings = health.findings.into_iter().map(|finding| {
            let HealthFinding { code, node, message, remedy, seconds } = finding;
            HealthFindingView { code, node, message, remedy, seconds }
        });
        Self { condition: health.condition.name(), summary: health.summary, findings: findings.collect() }
    }
}

/// A realm in which users cannot sign in with a certificate.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "WithoutCertificates")]
struct UnreachableCertificateLoginView {
    realm: String,
    /// The port at which the realm must be reachable.
    port: u16,
    /// The command that adds the missing host.
    remedy: String,
}

/// The status of the cluster.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "StatusView")]
pub(crate) struct ClusterStatusView {
    cluster_id: String,
    node: u64,
    state: String,
    term: u64,
    leader: Option<u64>,
    last_log: u64,
    applied: u64,
    purged: u64,
    snapshot: u64,
    level: u32,
    clock_ms: u64,
    sealed: bool,
    custody_confirmed: bool,
    peer_certificate_expires_ms: u64,
    incarnation: u64,
    rotations: Vec<RotationView>,
    version: String,
    #[serde(rename = "agreement")]
    consistency: ConsistencyStatusView,
    disk: &'static str,
    disk_free: u64,
    #[serde(rename = "fault")]
    fatal_error: Option<String>,
    members: Vec<ClusterMemberView>,
    health: ClusterHealthView,
    /// The number of end times of accounts, memberships and roles that are on hold since a restore, counted up to 1000.
    #[serde(rename = "held_end_dates")]
    held_end_times: usize,
    /// The number of access restrictions that a restore has reverted and no operator has acknowledged, counted up to
    /// 1000.
    reverted_restrictions: usize,
    /// The realms that browsers cannot reach at the port where this node requests a client certificate.
    #[serde(rename = "without_certificates")]
    unreachable_certificate_logins: Vec<UnreachableCertificateLoginView>,
    /// The deleted realms that still exist long after their purge time; omitted if there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    overdue_purges: Vec<String>,
    /// The realms that are being restored; omitted if there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    realm_restores: Vec<woad_admin_api::realm_restore::RealmRestoreStatus>,
    /// The audit chains that are too large, or whose archive needs attention; omitted if there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    audit_chains: Vec<AuditChainStatus>,
    /// The status of scheduled backups; null if there is no schedule or its status is not known yet.
    backups: Option<BackupStatus>,
}

/// Returns the realms that browsers cannot reach at the port where this node requests a client certificate.
fn find_unreachable_certificate_logins(
    call: &AdminCall,
    view: &View<'_>,
) -> Result<Vec<UnreachableCertificateLoginView>, AbortError> {
    let Some(certificates) = &call.services.certificates else { return Ok(Vec::new()) };
    let check_realm = |realm: &StoredRecord<Realms>| {
        let port = certificates.unreachable_port(&realm.row)?;
        let id = &realm.key;
        let hosts: String = realm.row.hosts.iter().flat_map(|host| ["--host ", host, " "]).collect();
        let first = HostName::parse(realm.row.hosts.first()?).ok()?.with_port(port);
        let remedy = format!("woadctl realm update {id} {hosts}--host {}", first.as_str());
        Some(UnreachableCertificateLoginView { realm: id.to_string(), port, remedy })
    };
    Ok(realm::list(view)?.iter().filter_map(check_realm).collect())
}

fn list_overdue_purges(view: &View<'_>) -> Result<Vec<String>, AbortError> {
    let is_overdue =
        |realm: &StoredRecord<Realms>| realm.row.deletion.is_some_and(|state| state.is_overdue(view.now()));
    Ok(realm::list_deleted(view)?.into_iter().filter(is_overdue).map(|realm| realm.key.to_string()).collect())
}

/// Handles `GET /v1/cluster`.
pub(crate) async fn show(call: AdminCall) -> Result<Json<ClusterStatusView>, Problem> {
    let status = call.node()?.control.status();
    // A node that cannot read its state still reports the rest of the status.
    let held_count = call.read_at(Freshness::Local, |view| Ok(restore::count_held_end_times(view, MAX_COUNTED)?)).await;
    let held_end_times = held_count.unwrap_or_default();
    let reverted = call.read_at(Freshness::Local, |view| Ok(restore::count_reverted(view, MAX_COUNTED)?)).await;
    let without_certificates =
        call.read_at(Freshness::Local, |view| Ok(find_unreachable_certificate_logins(&call, view)?)).await;
    let overdue_purges = call.read_at(Freshness::Local, |view| Ok(list_overdue_purges(view)?)).await;
    let restores =
        call.read_at(Freshness::Local, |view| Ok(crate::realm_restore::list_running(view, &call.caller)?)).await;
    let cluster_id = &status.cluster_id;
    let audit_chains =
        call.read_at(Freshness::Local, |view| Ok(archive::list_chains(view, cluster_id, &call.caller)?)).await;
    let members = status.members.into_iter().map(|member| ClusterMemberView {
        id: member.id.0,
        peer_address: member.peer_address,
        voter: member.voter,
        reader: member.read_replica,
        replaces: member.replaces.map(|node| node.0),
        leader: member.leader,
        matched: member.matched_index,
        last_ack_ms: member.last_ack_ms,
        missed_calls: member.missed_calls,
        disk: member.disk.map(DiskSpace::name),
        supported_level: member.supported_level,
        version: member.version,
        lost_data: member.lost_data,
    });
    let rotations = status.trust.rotations.into_iter().map(|rotation| RotationView {
        subject: rotation.subject,
        stage: rotation.stage,
        since_ms: rotation.started_at.0,
        waiting_for: rotation.waiting_for.into_iter().map(|node| node.0).collect(),
    });
    Ok(Json(ClusterStatusView {
        cluster_id: status.cluster_id,
        node: status.node.0,
        state: status.state,
        term: status.term,
        leader: status.leader.map(|leader| leader.0),
        last_log: status.last_log_index,
        applied: status.applied_index,
        purged: status.purged_index,
        snapshot: status.snapshot_index,
        level: status.level,
        clock_ms: status.clock.0,
        sealed: status.sealed,
        custody_confirmed: status.custody_confirmed,
        peer_certificate_expires_ms: status.trust.certificate_expires_at.0,
        incarnation: status.trust.incarnation,
        rotations: rotations.collect(),
        version: status.version,
        consistency: call.node()?.control.agreement().into(),
        disk: status.disk.name(),
        disk_free: status.disk_free,
        fatal_error: status.fatal_error,
        members: members.collect(),
        health: status.health.with_findings(call.node()?.findings.clone()).into(),
        held_end_times,
        reverted_restrictions: reverted.unwrap_or_default(),
        unreachable_certificate_logins: without_certificates.unwrap_or_default(),
        overdue_purges: overdue_purges.unwrap_or_default(),
        realm_restores: restores.unwrap_or_default(),
        audit_chains: audit_chains.into_iter().flatten().filter(AuditChainStatus::needs_attention).collect(),
        backups: call.node()?.backups.as_ref().and_then(|backups| backups.status()),
    }))
}
