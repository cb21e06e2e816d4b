//! Dispatches a parsed command line to its command.

use super::{Cli, CliCommand, completion};
use crate::admin::AdminClient;
use crate::admin::login::operator_only_error;
use crate::commands::{
    OperatorContext, access_report, access_review, app_policy, app_role, audit, aup, backup, claim, client, cluster,
    compare, config, email, email_template, exchange_policy, explain, export, federation, group, group_manager, hook,
    import, invitation, join_token, key, lifecycle, log, login, member, organisation, realm, registration, report,
    role, scope, scope_policy, settings, setup, sign_in_rule, source, subscription, support, top, upgrade, user, voms,
    webhook, workload_issuer,
};
use crate::demo;
use crate::error::CliError;

/// Runs the parsed command.
pub(crate) async fn run(cli: Cli) -> Result<(), CliError> {
    let command = match cli.command {
        CliCommand::Demo(args) => return Ok(demo::run(args).await?),
        CliCommand::Completion(args) => return completion::print_script(&args),
        CliCommand::Man(args) => return completion::write_man_pages(&args),
        CliCommand::Config(config::ConfigCommand::FromIndigo(args)) => return config::from_indigo::run(args),
        CliCommand::Login(args) => return login::login(&cli.connection, cli.output, args).await,
        CliCommand::Logout => return login::logout(cli.output).await,
        CliCommand::Whoami => return login::whoami(&cli.connection, cli.output).await,
        command => command,
    };
    let operator = OperatorContext { admin: AdminClient::new(&cli.connection)?, output: cli.output };
    match command {
        // These commands continue after a failed request, and would produce a partial result.
        CliCommand::Import(_) | CliCommand::SupportBundle(_) | CliCommand::Top(_)
            if operator.admin.login_realm().is_some() =>
        {
            Err(operator_only_error())
        }
        CliCommand::Setup(args) => setup::run(&operator, *args).await,
        CliCommand::Cluster(command) => cluster::run(&operator, command).await,
        CliCommand::Backup(command) => backup::run(&operator, command).await,
        CliCommand::Restore(command) => backup::run_restore(&operator, command).await,
        CliCommand::Token(command) => join_token::run(&operator, command).await,
        CliCommand::Upgrade(command) => upgrade::run(&operator, command).await,
        CliCommand::Settings(command) => settings::run(&operator, command).await,
        CliCommand::Realm(command) => realm::run(&operator, command).await,
        CliCommand::Client(command) => client::run(&operator, *command).await,
        CliCommand::User(command) => user::run(&operator, command).await,
        CliCommand::Group(command) => group::run(&operator, command).await,
        CliCommand::Member(command) => member::run(&operator, command).await,
        CliCommand::Manager(command) => group_manager::run(&operator, command).await,
        CliCommand::Admin(command) => user::run_admin(&operator, command).await,
        CliCommand::Role(command) => role::run(&operator, command).await,
        CliCommand::AppRole(command) => app_role::run(&operator, command).await,
        CliCommand::AppPolicy(command) => app_policy::run(&operator, command).await,
        CliCommand::Access(args) => access_report::run(&operator, args).await,
        CliCommand::Report(command) => report::run(&operator, command).await,
        CliCommand::Review(command) => access_review::run(&operator, command).await,
        CliCommand::Subscription(command) => subscription::run(&operator, command).await,
        CliCommand::Organisation(command) => organisation::run(&operator, command).await,
        CliCommand::Lifecycle(command) => lifecycle::run(&operator, command).await,
        CliCommand::Registration(command) => registration::run(&operator, command).await,
        CliCommand::Invitation(command) => invitation::run(&operator, command).await,
        CliCommand::Aup(command) => aup::run(&operator, *command).await,
        CliCommand::Source(command) => source::run(&operator, command).await,
        CliCommand::Federation(command) => federation::run(&operator, command).await,
        CliCommand::Policy(command) => scope_policy::run(&operator, command).await,
        CliCommand::Scope(command) => scope::run(&operator, command).await,
        CliCommand::Claim(command) => claim::run(&operator, command).await,
        CliCommand::WorkloadIssuer(command) => workload_issuer::run(&operator, command).await,
        CliCommand::SignInRule(command) => sign_in_rule::run(&operator, command).await,
        CliCommand::Hook(command) => hook::run(&operator, command).await,
        CliCommand::Exchange(command) => exchange_policy::run(&operator, command).await,
        CliCommand::Voms(command) => voms::run(&operator, command).await,
        CliCommand::Explain(command) => explain::run(&operator, command).await,
        CliCommand::Import(args) => import::run(&operator, *args).await,
        CliCommand::Compare(args) => compare::run(&operator, &args).await,
        CliCommand::Export(args) => export::run(&operator, args).await,
        CliCommand::Audit(command) => audit::run(&operator, command).await,
        CliCommand::Key(command) => key::run(&operator, command).await,
        CliCommand::Log(command) => log::run(&operator, command).await,
        CliCommand::EmailTemplate(command) => email_template::run(&operator, command).await,
        CliCommand::Email(command) => email::run(&operator, command).await,
        CliCommand::Webhook(command) => webhook::run(&operator, command).await,
        CliCommand::Top(args) => top::run(&operator, args).await,
        CliCommand::SupportBundle(args) => support::run(&operator, args).await,
        CliCommand::Config(config::ConfigCommand::AsCode(command)) => config::as_code::run(&operator, command).await,
        CliCommand::Config(_)
        | CliCommand::Demo(_)
        | CliCommand::Completion(_)
        | CliCommand::Man(_)
        | CliCommand::Login(_)
        | CliCommand::Logout
        | CliCommand::Whoami => Ok(()),
    }
}
