//! Reports which users would gain or lose access through a policy change. Every user who is not blocked is evaluated,
//! and nothing is written.

use raft_store_core::{Abort, View};
use serde_json::Value;
use woad_identity::access::Right;
use woad_identity::policy::{Draft, PolicyFields, PolicyId};
use woad_identity::scope::Scope;
use woad_identity::step::NoStep;
use woad_identity::token::ScopeTrial;
use woad_identity::user::Users;
use woad_identity::{Caller, RealmId, domain, realm};

use super::table::{Columns, Report, Row, about, each_person};
use crate::policy::{Checked, Engine, NamedUsers, Question, Subject};
use crate::refused::{Done, Refused};

const COLUMNS: Columns = &["user_id", "user_name", "gains", "loses"];
/// Maximum number of requests to evaluate for each user.
const MAX_QUESTIONS: usize = 100;

fn row(person: &raft_store_core::Stored<Users>, changes: [Vec<String>; 2]) -> Vec<Row> {
    if changes.iter().all(Vec::is_empty) {
        Vec::new()
    } else {
        vec![about(person).into_iter().chain(changes.map(Value::from)).collect()]
    }
}

/// Simulates a scope policy change: adding a policy, replacing an existing one, or deleting it.
pub fn of_scope_policy(
    view: &View<'_>,
    realm: &RealmId,
    change: (Option<PolicyId>, Option<&PolicyFields>),
    after: Option<&str>,
    caller: &Caller,
) -> Done<Report> {
    let draft = Draft::new(view, realm, change, caller)?.map_err(|refused| NoStep::Refused(refused.into()))?;
    let trial = ScopeTrial::new(view, &realm::get(view, realm)?.ok_or_else(|| Abort::corrupt("realm"))?, draft)?;
    let step = each_person(move |view, realm, person| {
        if !domain::user::may_act(view, &person)? {
            return Ok(Vec::new());
        }
        let changes = trial.of(view, realm, person.clone())?;
        Ok(row(&person, changes.map(|scopes| scopes.iter().map(Scope::to_string).collect())))
    });
    Ok(Report::new((realm, caller, Right::ReadRealm), COLUMNS, step, after))
}

/// An application's policies before and after a change, and the requests to evaluate against both.
#[derive(Debug)]
pub struct PolicyTrial {
    before: Engine,
    after: Engine,
    questions: Vec<Question>,
}

impl PolicyTrial {
    /// Prepares the simulation. If no requests are given, it uses those of the test cases and those derived from the
    /// scopes of the changed policies. This is slow: do not call it on a thread that serves requests.
    pub fn new(checked: Checked, given: &[Question]) -> Result<Self, Refused> {
        let (before, after, mut questions) = (checked.before.compile()?, checked.engine, Vec::new());
        let found = || {
            [checked.questions, after.questions_beyond(Some(&before)), before.questions_beyond(Some(&after))].concat()
        };
        for question in if given.is_empty() { found() } else { given.to_vec() } {
            if !questions.contains(&question) {
                questions.push(question);
            }
            if questions.len() > MAX_QUESTIONS {
                return Err(Refused::Limit(MAX_QUESTIONS, "questions in a dry run: specify the relevant ones"));
            }
        }
        Ok(Self { before, after, questions })
    }

    /// Starts a report that evaluates the requests for every user.
    #[must_use]
    pub fn begin(self, realm: &RealmId, client: &str, after: Option<&str>, caller: &Caller) -> Report {
        let id = woad_identity::ClientId::parse(client.trim()).ok();
        let step = each_person(move |view, realm, person| {
            let client = id.as_ref().map(|id| domain::client::get(view, &realm.key, id)).transpose()?;
            let Some(client) = client.flatten() else { return Ok(Vec::new()) };
            let Some(subject) = Subject::of(view, &client, &person)? else { return Ok(Vec::new()) };
            let (mut gains, mut loses) = (Vec::new(), Vec::new());
            for question in &self.questions {
                let words = || format!("{} {}:{}", question.action, question.resource.kind, question.resource.id);
                let permits = |engine: &Engine| {
                    let subject = subject.clone().with_resolved_users(view, &client, engine)?;
                    NamedUsers::load(view, &client, engine, question.parts())
                        .map(|users| engine.permits(&subject, question, &users))
                };
                match (permits(&self.before)?, permits(&self.after)?) {
                    (false, true) => gains.push(words()),
                    (true, false) => loses.push(words()),
                    _ => {}
                }
            }
            Ok(row(&person, [gains, loses]))
        });
        Report::new((realm, caller, Right::ReadRealm), COLUMNS, step, after)
    }
}
