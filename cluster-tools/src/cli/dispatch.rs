//! Dispatches a parsed command line to its command.

use super::{Cli, Command, completion};
use crate::admin::Admin;
use crate::commands::{
    Operator, app_policy, app_role, audit, backup, client, cluster, config, exchange, explain, export, group, idm,
    import, invite, key, letter, lifecycle, log, mail, member, organisation, policy, realm, receiver, registration,
    rehearse, report, restore, review, role, rules, scope, settings, setup, support, token, top, upgrade, user, voms,
};
use crate::demo;
use crate::failure::Failure;

/// Runs the parsed command.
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
