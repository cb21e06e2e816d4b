//! Reports which users would gain or lose access through a policy change. Blocked users are not evaluated, and nothing
//! is written.

use std::collections::BTreeSet;

use raft_store_core::{AbortError, StoredRecord, View};
use serde_json::Value;
use woad_identity::access::Permission;
use woad_identity::listing::RealmLists;
use woad_identity::tokens::scope::Scope;
use woad_identity::tokens::scope_policy::{PolicyFields, PolicyId, ScopePolicyDraft, UserSelector};
use woad_identity::tokens::token::ScopePolicySimulation;
use woad_identity::transaction_step::OperationError;
use woad_identity::users::user::Users;
use woad_identity::{Caller, RealmId, UserId, unchecked};

use super::table::{ReportColumns, ReportRow, RunningReport, scan_listed_users, scan_users, user_cells};
use crate::error::{AuthorizationError, AuthorizationResult};
use crate::policy::{EvaluationRequest, PolicyEngine, PolicySubject, ReferencedUsers, ValidatedPolicyChange};

const COLUMNS: ReportColumns = &["user_id", "user_name", "gains", "loses"];
/// Maximum number of requests to evaluate for each user.
const MAX_REQUESTS: usize = 100;

fn build_row(user: &StoredRecord<Users>, changes: [Vec<String>; 2]) -> Vec<ReportRow> {
    if changes.iter().all(Vec::is_empty) {
        Vec::new()
    } else {
        vec![user_cells(user).into_iter().chain(changes.map(Value::from)).collect()]
    }
}

/// Lists the next `limit` users after an ID whom any of the selectors may match.
fn list_selected_users(
    view: &View<'_>,
    realm: &RealmId,
    selectors: &[UserSelector],
    after: Option<UserId>,
    limit: usize,
) -> Result<Vec<StoredRecord<Users>>, AbortError> {
    let mut ids = BTreeSet::new();
    for selector in selectors {
        match *selector {
            UserSelector::AllUsers => return unchecked::user::list(view, realm, after, limit),
            UserSelector::Account(id) => ids.extend((Some(id) > after).then_some(id)),
            UserSelector::Group(group) => {
                let members = unchecked::group::list_members(view, realm, group, after, limit)?;
                ids.extend(members.iter().map(|membership| membership.key.1));
            }
        }
    }
    ids.into_iter().filter_map(|id| unchecked::user::get(view, realm, id).transpose()).take(limit).collect()
}

/// Simulates a scope policy change: adding `new`, replacing `old` with `new`, or deleting `old`. Without `lists`, every
/// client is read.
pub fn simulate_scope_policy(
    view: &View<'_>,
    realm: &RealmId,
    old: Option<PolicyId>,
    new: Option<&PolicyFields>,
    after: Option<&str>,
    lists: Option<&RealmLists>,
    caller: &Caller,
) -> AuthorizationResult<RunningReport> {
    let draft = ScopePolicyDraft::new(view, realm, old, new, caller)?
        .map_err(|error| OperationError::Rejected(error.into()))?;
    let selectors = draft.selectors()?;
    let simulation = ScopePolicySimulation::new(view, realm, draft, lists)?;
    let step = scan_listed_users(
        move |view, realm, after, limit| list_selected_users(view, realm, &selectors, after, limit),
        move |view, realm, user| {
            if !unchecked::user::can_act(view, &user)? {
                return Ok(Vec::new());
            }
            let changes = simulation.simulate(view, realm, user.clone())?;
            Ok(build_row(&user, changes.map(|scopes| scopes.iter().map(Scope::to_string).collect())))
        },
    );
    Ok(RunningReport::new(realm, caller, Permission::ReadRealm, COLUMNS, step, after))
}

/// An application's policies before and after a change, and the requests to evaluate against both.
#[derive(Debug)]
pub struct PolicySimulation {
    before: PolicyEngine,
    after: PolicyEngine,
    requests: Vec<EvaluationRequest>,
}

impl PolicySimulation {
    /// Prepares the simulation. If no requests are given, it uses those of the test cases and those derived from the
    /// scopes of the changed policies. This is slow: do not call it on a thread that serves requests.
    pub fn new(validated: ValidatedPolicyChange, supplied: &[EvaluationRequest]) -> Result<Self, AuthorizationError> {
        let before = validated.before.compile()?;
        let after = validated.engine;
        let mut requests = Vec::new();
        let derive_requests = || {
            [
                validated.test_requests,
                after.requests_for_new_policies(Some(&before)),
                before.requests_for_new_policies(Some(&after)),
            ]
            .concat()
        };
        for request in if supplied.is_empty() { derive_requests() } else { supplied.to_vec() } {
            if !requests.contains(&request) {
                requests.push(request);
            }
            if requests.len() > MAX_REQUESTS {
                return Err(AuthorizationError::LimitExceeded(
                    MAX_REQUESTS,
                    "requests in a dry run: specify only the relevant ones",
                ));
            }
        }
        Ok(Self { before, after, requests })
    }

    /// Starts a report that evaluates the requests for every user.
    #[must_use]
    pub fn start(self, realm: &RealmId, client: &str, after: Option<&str>, caller: &Caller) -> RunningReport {
        let id = woad_identity::ClientId::parse(client.trim()).ok();
        let step = scan_users(move |view, realm, user| {
            let client = id.as_ref().map(|id| unchecked::client::get(view, &realm.key, id)).transpose()?;
            let Some(client) = client.flatten() else { return Ok(Vec::new()) };
            let Some(subject) = PolicySubject::load_if_active(view, &client, &user)? else { return Ok(Vec::new()) };
            let mut gains = Vec::new();
            let mut loses = Vec::new();
            for request in &self.requests {
                let describe = || format!("{} {}:{}", request.action, request.resource.kind, request.resource.id);
                let permits = |engine: &PolicyEngine| {
                    let subject = subject.clone().with_resolved_users(view, &client, engine)?;
                    ReferencedUsers::load(view, &client, engine, &request.action, &request.resource, &request.context)
                        .map(|users| engine.permits(&subject, request, &users))
                };
                match (permits(&self.before)?, permits(&self.after)?) {
                    (false, true) => gains.push(describe()),
                    (true, false) => loses.push(describe()),
                    _ => {}
                }
            }
            Ok(build_row(&user, [gains, loses]))
        });
        RunningReport::new(realm, caller, Permission::ReadRealm, COLUMNS, step, after)
    }
}
