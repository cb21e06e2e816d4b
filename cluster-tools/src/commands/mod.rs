//! The operator's commands, a file for each noun.

pub(crate) mod app_policy;
pub(crate) mod app_role;
pub(crate) mod audit;
pub(crate) mod backup;
pub(crate) mod client;
pub(crate) mod cluster;
pub(crate) mod completion;
pub(crate) mod config;
mod declared;
pub(crate) mod exchange;
pub(crate) mod explain;
pub(crate) mod export;
mod grant_type;
pub(crate) mod group;
mod group_request;
mod idempotency;
pub(crate) mod idm;
pub(crate) mod import;
pub(crate) mod input;
pub(crate) mod invite;
pub(crate) mod key;
mod labels;
pub(crate) mod letter;
pub(crate) mod lifecycle;
pub(crate) mod log;
pub(crate) mod mail;
pub(crate) mod member;
pub(crate) mod moment;
mod names;
pub(crate) mod organisation;
mod outbox;
pub(crate) mod policy;
pub(crate) mod realm;
pub(crate) mod receiver;
pub(crate) mod registration;
pub(crate) mod rehearse;
pub(crate) mod report;
pub(crate) mod restore;
pub(crate) mod review;
pub(crate) mod role;
pub(crate) mod rules;
pub(crate) mod scope;
mod scopes;
mod search;
pub(crate) mod settings;
pub(crate) mod setup;
pub(crate) mod support;
pub(crate) mod token;
pub(crate) mod top;
pub(crate) mod upgrade;
pub(crate) mod user;
pub(crate) mod voms;

use serde_json::{Value, json};

use crate::admin::{Admin, Call};
use crate::cli::{Cli, Command};
use crate::confirm::Confirmation;
use crate::demo;
use crate::failure::Failure;
use crate::output::Format;
use crate::table::{cell, list};

/// What every command needs: access to a node, and the output format.
pub(crate) struct Operator {
    admin: Admin,
    output: Format,
}

impl Operator {
    async fn call(&self, call: Call) -> Result<Value, Failure> {
        self.admin.call(call).await
    }

    /// Asks the operator before something is taken away, once `look` has shown that it is there. Where nobody is asked, the
    /// request itself tells.
    async fn confirm(&self, confirmation: &Confirmation, look: Call, question: &str) -> Result<(), Failure> {
        if !confirmation.yes {
            self.call(look).await?;
        }
        confirmation.ask(question)
    }

    /// The same for something that only a list shows. `is_it` tells it from the other entries of `member`; `what` names it
    /// with the command that lists all.
    async fn confirm_listed(
        &self,
        confirmation: &Confirmation,
        (look, member): (Call, &str),
        is_it: impl Fn(&Value) -> bool,
        (what, all): (&str, &str),
        question: &str,
    ) -> Result<(), Failure> {
        if !confirmation.yes && !list(&self.call(look).await?, member).iter().any(is_it) {
            return Err(Failure::Missing(format!("there is no {what}; woadctl {all} shows all")));
        }
        confirmation.ask(question)
    }

    /// Sends a request that deletes something, and reports `name` as deleted.
    async fn delete(&self, call: Call, what: &str, name: impl Into<Value>) -> Result<(), Failure> {
        self.call(call).await?;
        self.deleted(what, name)
    }

    /// Reports `name` as deleted.
    fn deleted(&self, what: &str, name: impl Into<Value>) -> Result<(), Failure> {
        let deleted = json!({ "deleted": name.into() });
        self.output.show(&deleted, |deleted| format!("{what} {} is deleted\n", cell(deleted, "deleted")))
    }

    /// Sends a request that has no answer, and says what was done.
    async fn order(&self, call: Call, done: String) -> Result<(), Failure> {
        self.call(call).await?;
        self.output.show(&json!({ "done": done }), |answer| format!("{}\n", cell(answer, "done")))
    }

    /// Sends a request and shows the answer.
    async fn tell(&self, call: Call, table: impl FnOnce(&Value) -> String) -> Result<(), Failure> {
        self.output.show(&self.call(call).await?, table)
    }
}

/// An update that names nothing to change.
fn idle(command: &str) -> Failure {
    Failure::Usage(format!("nothing to change is named; woadctl {command} --help lists what can be"))
}

/// Runs the command that the command line names.
pub(crate) async fn run(cli: Cli) -> Result<(), Failure> {
    let command = match cli.command {
        Command::Demo(args) => return Ok(demo::run(args).await?),
        Command::Completion(args) => return completion::print(&args),
        Command::Man(args) => return completion::manual(&args),
        Command::Config(config::Command::FromIndigo(args)) => return config::from_indigo(args),
        command => command,
    };
    let operator = Operator { admin: Admin::new(&cli.connection)?, output: cli.output };
    match command {
        Command::Setup(args) => setup::run(&operator, *args).await,
        Command::Cluster(command) => cluster::run(&operator, command).await,
        Command::Backup(command) => backup::run(&operator, command).await,
        Command::Restore(command) => restore::run(&operator, command).await,
        Command::Token(command) => token::run(&operator, command).await,
        Command::Upgrade(command) => upgrade::run(&operator, command).await,
        Command::Settings(command) => settings::run(&operator, command).await,
        Command::Realm(command) => realm::run(&operator, command).await,
        Command::Client(command) => client::run(&operator, *command).await,
        Command::User(command) => user::run(&operator, command).await,
        Command::Group(command) => group::run(&operator, command).await,
        Command::Member(command) => member::run_member(&operator, command).await,
        Command::Manager(command) => member::run_manager(&operator, command).await,
        Command::Admin(command) => user::run_admin(&operator, command).await,
        Command::Role(command) => role::run(&operator, command).await,
        Command::AppRole(command) => app_role::run(&operator, command).await,
        Command::AppPolicy(command) => app_policy::run(&operator, command).await,
        Command::Access(args) => report::access(&operator, args).await,
        Command::Report(command) => report::run(&operator, command).await,
        Command::Review(command) => review::run(&operator, command).await,
        Command::Receiver(command) => receiver::run(&operator, command).await,
        Command::Organisation(command) => organisation::run(&operator, command).await,
        Command::Lifecycle(command) => lifecycle::run(&operator, command).await,
        Command::Registration(command) => registration::run(&operator, command).await,
        Command::Invite(command) => invite::run(&operator, command).await,
        Command::Rules(command) => rules::run(&operator, *command).await,
        Command::Idm(command) => idm::run(&operator, command).await,
        Command::Policy(command) => policy::run(&operator, command).await,
        Command::Scope(command) => scope::run(&operator, command).await,
        Command::Exchange(command) => exchange::run(&operator, command).await,
        Command::Voms(command) => voms::run(&operator, command).await,
        Command::Explain(command) => explain::run(&operator, command).await,
        Command::Import(args) => import::run(&operator, *args).await,
        Command::Rehearse(args) => rehearse::run(&operator, &args).await,
        Command::Export(args) => export::run(&operator, args).await,
        Command::Audit(command) => audit::run(&operator, command).await,
        Command::Key(command) => key::run(&operator, command).await,
        Command::Log(command) => log::run(&operator, command).await,
        Command::Letter(command) => letter::run(&operator, command).await,
        Command::Mail(command) => mail::run_mail(&operator, command).await,
        Command::Webhook(command) => mail::run_webhook(&operator, command).await,
        Command::Top(args) => top::run(&operator, args).await,
        Command::SupportBundle(args) => support::run(&operator, args).await,
        Command::Config(config::Command::AsCode(command)) => config::as_code::run(&operator, command).await,
        Command::Config(_) | Command::Demo(_) | Command::Completion(_) | Command::Man(_) => Ok(()),
    }
}
