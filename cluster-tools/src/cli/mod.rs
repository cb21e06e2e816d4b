//! The command-line definition of `woadctl`.

mod completion;
mod dispatch;
mod examples;
mod help;
#[cfg(test)]
mod old_names_test;
mod realm_arg;
mod suggestions;
mod tree;

use clap::{Parser, Subcommand};

use crate::commands::{
    access_report, access_review, app_policy, app_role, audit, aup, backup, claim, client, cluster, config, email,
    email_template, exchange_policy, explain, export, federation, group, group_manager, hook, import, invitation,
    join_token, key, lifecycle, log, login, member, organisation, realm, registration, report, role, scope,
    scope_policy, settings, setup, sign_in_rule, source, subscription, support, top, upgrade, user, voms, webhook,
    workload_issuer,
};
use crate::connection::ConnectionArgs;
use crate::demo;
use crate::output::{ColourMode, OutputFormat};

pub(crate) use dispatch::run;
pub(crate) use realm_arg::{ParsedCli, PendingCli, parse_args};
use tree::declared_command;

const AFTER_HELP: &str = "\
Selecting a realm:
  Pass the realm as the first argument, with --realm, or in WOAD_REALM. You can omit it if there is
  only one realm. Without a realm on the command line, audit uses the cluster's own audit log.
    woadctl user show vo alice
    woadctl user show alice --realm vo

Exit codes:
  0  success
  1  the request was rejected or failed; nothing was changed, unless the message says otherwise
  2  the command line is invalid
  3  no node responded, or the node is temporarily unavailable; nothing was changed
  4  the outcome is unknown";

/// Administer a cluster of Woad nodes.
#[derive(Parser)]
#[command(name = "woadctl", version, about, after_help = AFTER_HELP)]
pub(crate) struct Cli {
    #[command(flatten)]
    pub(crate) connection: ConnectionArgs,
    /// Output format. wide shows all columns and does not truncate them to the terminal's width.
    #[arg(short, long, global = true, value_enum, default_value_t = OutputFormat::Table, help_heading = "Output")]
    pub(crate) output: OutputFormat,
    /// When to colour tables. auto: on a terminal, unless `NO_COLOR` is set.
    #[arg(long, global = true, value_enum, value_name = "WHEN", default_value_t = ColourMode::Auto, help_heading = "Output")]
    pub(crate) color: ColourMode,
    #[command(subcommand)]
    pub(crate) command: CliCommand,
    /// A hint to add if the realm is not found, because its argument may have been meant as something else.
    #[arg(skip)]
    pub(crate) realm_hint: Option<String>,
}

#[derive(Subcommand)]
pub(crate) enum CliCommand {
    /// Set up this host as the first node of a new cluster, or join an existing cluster. Prompts for missing options.
    Setup(Box<setup::SetupArgs>),
    /// Manage the cluster and its members.
    #[command(subcommand, aliases = ["node", "nodes"])]
    Cluster(cluster::ClusterCommand),
    /// Manage backups of the whole cluster. `woad restore` creates a new cluster from a backup.
    #[command(subcommand)]
    Backup(backup::BackupCommand),
    /// Former name of `backup drill`.
    #[command(subcommand, hide = true)]
    Restore(backup::RestoreCommand),
    /// Manage the tokens with which nodes join the cluster.
    #[command(subcommand)]
    Token(join_token::TokenCommand),
    /// Upgrade the cluster, and raise the cluster level once its nodes run a newer version.
    #[command(subcommand)]
    Upgrade(upgrade::UpgradeCommand),
    /// Manage cluster-wide settings, such as the backup schedule, and their history.
    #[command(subcommand)]
    Settings(settings::SettingsCommand),
    /// Sign in to the realm at --url with a browser. Later commands use your roles in that realm.
    Login(login::LoginArgs),
    /// Revoke and delete the saved login.
    Logout,
    /// Show the realm, user and roles of the saved login.
    Whoami,
    /// Manage realms. Each is an issuer with its own keys and clients.
    #[command(subcommand)]
    Realm(realm::RealmCommand),
    /// Manage the clients (applications) of a realm.
    #[command(subcommand, aliases = ["application", "applications"])]
    Client(Box<client::ClientCommand>),
    /// Manage the users of a realm.
    #[command(subcommand)]
    User(user::UserCommand),
    /// Manage the group tree of a realm.
    #[command(subcommand)]
    Group(group::GroupCommand),
    /// Manage group members.
    #[command(subcommand)]
    Member(member::MemberCommand),
    /// Manage group managers, who maintain a group's description and members.
    #[command(subcommand)]
    Manager(group_manager::ManagerCommand),
    /// Manage the administrators of a realm.
    #[command(subcommand)]
    Admin(user::AdminCommand),
    /// Manage the roles that give users and groups permissions in a realm.
    #[command(subcommand)]
    Role(role::RoleCommand),
    /// Manage application roles, such as the editor of a wiki. They give no permissions in Woad itself.
    #[command(subcommand)]
    AppRole(app_role::AppRoleCommand),
    /// Manage the Cedar policies that decide the authorization requests of applications.
    #[command(subcommand)]
    AppPolicy(app_policy::AppPolicyCommand),
    /// Report who has access to what, and why, today or on a past date.
    Access(access_report::AccessReportArgs),
    /// Report on usage, unused accounts and clients, and weak clients and settings.
    #[command(subcommand)]
    Report(report::ReportCommand),
    /// Manage access reviews, in which reviewers confirm or revoke each access.
    #[command(subcommand)]
    Review(access_review::ReviewCommand),
    /// Manage event subscriptions: webhooks, Shared Signals streams and SCIM targets.
    #[command(subcommand, alias = "receiver")]
    Subscription(subscription::SubscriptionCommand),
    /// Manage organisations: groups with their own email domains, branding and identity source.
    #[command(subcommand, alias = "organization")]
    Organisation(organisation::OrganisationCommand),
    /// Manage the expiry of accounts and clients, and approve bulk suspensions and removals.
    #[command(subcommand)]
    Lifecycle(lifecycle::LifecycleCommand),
    /// Manage the acceptable use policy (AUP) that all users must sign.
    #[command(subcommand, aliases = ["rules", "rule"])]
    Aup(Box<aup::AupCommand>),
    /// Manage registration requests.
    #[command(subcommand)]
    Registration(registration::RegistrationCommand),
    /// Manage invitations, which let users join through an emailed link without approval.
    #[command(subcommand, alias = "invite")]
    Invitation(invitation::InvitationCommand),
    /// Manage identity sources: the directories and identity providers that users come from.
    #[command(subcommand, aliases = ["idm", "identity-manager", "identity-managers"])]
    Source(source::SourceCommand),
    /// Check the realm's SAML and OpenID Federation metadata, and roll its keys over.
    #[command(subcommand)]
    Federation(federation::FederationCommand),
    /// Manage scope policies, which control the scopes that users can get in their tokens.
    #[command(subcommand)]
    Policy(scope_policy::PolicyCommand),
    /// Manage the custom scopes of a realm.
    #[command(subcommand)]
    Scope(scope::ScopeCommand),
    /// Manage the custom claims of clients and scopes.
    #[command(subcommand)]
    Claim(claim::ClaimCommand),
    /// Manage the platforms whose tokens can authenticate clients, such as Kubernetes.
    #[command(subcommand)]
    WorkloadIssuer(workload_issuer::WorkloadIssuerCommand),
    /// Manage sign-in rules: conditions that allow or deny a sign-in, or require a second factor.
    #[command(subcommand)]
    SignInRule(sign_in_rule::SignInRuleCommand),
    /// Manage hooks: your own HTTP services, asked at registration, at sign-in and before a token is issued.
    #[command(subcommand)]
    Hook(hook::HookCommand),
    /// Manage token exchange policies, which control which clients may exchange which tokens.
    #[command(subcommand)]
    Exchange(exchange_policy::ExchangeCommand),
    /// Manage virtual organisations (VOs) for the users and sites of research grids.
    #[command(subcommand)]
    Voms(voms::VomsCommand),
    /// Explain the scopes of a token, the groups in a VOMS certificate, or a failed request.
    #[command(subcommand)]
    Explain(explain::ExplainCommand),
    /// Import users and groups from a file, or migrate from another server. Run it again to resume after an
    /// interruption.
    Import(Box<import::ImportArgs>),
    /// Send the same read requests to the old server and to this one, and list the differences.
    #[command(alias = "rehearse")]
    Compare(Box<crate::commands::compare::CompareArgs>),
    /// Export the users and groups of a realm as JSON lines. Passwords are never exported.
    Export(export::ExportRealmArgs),
    /// Search, export and verify the audit log.
    #[command(subcommand)]
    Audit(audit::AuditCommand),
    /// Manage the signing keys of a realm.
    #[command(subcommand)]
    Key(key::KeyCommand),
    /// Show a live view of the nodes: requests, tokens, latencies, memory and disks. Press `q` to quit.
    Top(top::TopArgs),
    /// Show and change the log level of the nodes.
    #[command(subcommand)]
    Log(log::LogCommand),
    /// Customise the email templates of a realm.
    #[command(subcommand, alias = "letter")]
    EmailTemplate(email_template::EmailTemplateCommand),
    /// Test email delivery, and manage outgoing emails.
    #[command(subcommand, aliases = ["mail", "mails"])]
    Email(email::EmailCommand),
    /// Show and retry the webhook messages in the outbox, and test delivery. To set up a webhook, use `subscription
    /// create`.
    #[command(subcommand)]
    Webhook(webhook::WebhookCommand),
    /// Write a diagnostic archive for developers, without secrets or the names of users.
    SupportBundle(support::SupportBundleArgs),
    /// Manage a realm's configuration as code, or convert the configuration of another server.
    #[command(subcommand)]
    Config(config::ConfigCommand),
    /// Run a three-node demo on this machine: load users, sign them in, suspend one, and kill the leader under load.
    Demo(demo::DemoArgs),
    /// Print a shell completion script.
    Completion(completion::CompletionArgs),
    /// Write a manual page for each command.
    Man(completion::ManArgs),
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory as _;

    use super::*;

    fn assert_all_parse(lines: &[&str]) {
        for line in lines {
            let argv = ["woadctl"].into_iter().chain(line.split(' '));
            assert!(Cli::try_parse_from(argv).is_ok(), "{line}");
        }
    }

    #[test]
    fn command_definition_is_valid() {
        Cli::command().debug_assert();
    }

    #[test]
    fn commands_are_noun_and_verb() {
        assert_all_parse(&[
            "cluster init",
            "cluster init --bundle /root/bundle.json",
            "cluster status --output json",
            "cluster remove 3 --yes",
            "cluster transfer",
            "cluster transfer --to 2",
            "upgrade plan",
            "upgrade finalise --yes",
            "backup extract --from s3://bucket/w --bundle f --credentials c --group a/b --to f --deleted-users",
            "settings show",
            "settings update backup.to=/srv/backup backup.every=24h",
            "settings unset backup --yes",
            "settings history",
            "settings rollback 3 --yes",
            "token create join",
            "token create join --ttl 30m",
            "realm create vo --issuer https://iam.example.org/ --host iam.example.org",
            "realm list --socket /tmp/woad.sock",
            "realm show vo",
            "client create vo --name job --scope wlcg",
            "client list vo",
            "client show vo id",
            "client update vo id --scope openid --allow-introspection false",
            "client delete vo id --yes",
            "client rotate-secret vo id --revoke-tokens --yes",
            "key list vo",
            "realm update vo --display-name VO --logo-file logo.png --session-idle-seconds 600",
            "user create vo alice --given Alice --family Doe --email a@example.org --password-file -",
            "user list vo --email a@example.org",
            "user show vo alice",
            "user update vo alice --user-name bob --label hr.cern/status=ok --attribute a=b",
            "user suspend vo alice",
            "user resume vo alice",
            "client suspend vo id",
            "client resume vo id",
            "admin list vo",
            "member list vo atlas --search ann --limit 20 --after bob",
            "backup create",
            "backup list",
            "backup drill --bundle f",
            "realm update vo --access-token-lifetime 1h --grace 10s",
            "user set-end-time vo alice 2027-01-31",
            "user list vo --stale --authority administrator",
            "user set-end-time vo alice never",
            "user grant vo alice administrator",
            "user revoke vo alice reader",
            "user set-password vo alice --file -",
            "user password-link create vo alice --ttl 30m",
            "user session terminate vo alice --all",
            "user delete vo alice --yes",
            "group create vo atlas/production --description d --label wlcg.optional-group",
            "group list vo",
            "group show vo atlas/production",
            "group update vo atlas --leaf cms --no-labels",
            "group delete vo atlas --yes",
            "member add vo atlas alice --starts 2027-01-31T12:00:00Z --ends 2028-01-31T12:00:00Z",
            "member remove vo atlas alice",
            "member list vo atlas",
            "manager add vo atlas alice",
            "admin create --realm vo --user-name root --email a@example.org --another",
            "policy create vo --rule deny --scope storage.modify:/ --matching path --group atlas",
            "policy list vo",
            "exchange create vo --rule permit --from app --to fts --scope storage.read:/",
            "exchange create vo --rule deny --from-scope scim:read",
            "exchange list vo",
            "key list vo",
            "key rotate vo --alg es256 --immediately --yes",
            "key revoke vo es256-1 --yes",
            "exchange delete vo 2 --yes",
            "scope create vo jobs --path --restricted",
            "email-template update vo invitation --language de --file -",
            "email-template preview vo invitation",
            "scope list vo",
            "scope update vo 1 --default",
            "scope delete vo 1 --yes",
            "policy show vo 2",
            "policy update vo 2 --rule permit --all-scopes --all-users",
            "group move vo a/b --to c",
            "group move vo a/b --top",
            "user attribute set vo alice shell=sh",
            "user attribute remove vo alice shell",
            "user label set vo alice hr.cern/status=ok",
            "user label remove vo alice hr.cern/status",
            "user certificate remove vo alice --subject CN=a --issuer CN=b",
            "user ssh-key add vo alice --file id.pub",
            "user ssh-key remove vo alice SHA256:x",
            "user linked-account add vo alice --kind oidc --issuer https://idp --subject 1",
            "user linked-account remove vo alice --kind saml --issuer https://idp --subject 1",
            "client update vo id --post-logout-redirect-uri https://a/ --auth-method none",
            "policy delete vo 2 --yes",
            "voms create vo cms --host voms.example.org --port 15000 --certificate c.pem --key k.pem",
            "voms switch vo cms --yes",
            "explain voms vo alice",
            "user certificate move-issuer vo --from CN=a --to CN=b --yes",
            "explain token --realm vo --client c --user alice --scope openid --aud a --aud b",
            "import --realm vo --file users.jsonl --parallel 8",
            "demo --check --env-file f --node-binary ./woad --keep",
            "--url http://127.0.0.1:9443 --token-file t cluster status",
        ]);
    }

    #[test]
    fn spellings_of_earlier_releases_still_parse() {
        assert_all_parse(&[
            "client enable vo id",
            "client disable vo id",
            "user restore vo alice",
            "user disable vo alice",
            "realm update vo --access-token-seconds 3600 --grace-ms 10000",
            "restore drill --from /b --bundle f --until 17 --keep /k",
            "backup extract --from /b --bundle f --person alice --realm vo --to -",
            "voms set vo cms --member-list true",
            "user certificate add vo alice --pem-file c.pem --label laptop --primary",
            "export --realm vo --file -",
            "user create vo bot --service-account --suspended --end-time 2027-01-31T12:00:00Z",
            "voms create vo cms --host voms.example.org --port 15000 --max-lifetime-seconds 3600 --short-fqans",
            "audit list --realm vo --person alice --count 5",
            "audit export --file -",
            "audit retain --days 365",
            "client create vo --from f --access-token-seconds 3600",
            "backup list --to /b",
            "cluster recover --woad ./woad",
            "voms check h --to f",
        ]);
    }

    #[test]
    fn invalid_command_lines_are_rejected() {
        for line in [
            "",
            "cluster",
            "cluster burn",
            "cluster remove",
            "cluster remove three",
            "restore drill --from /b",
            "user suspend vo alice --stale=x",
            "backup extract --from /b --bundle f --to f",
            "backup extract --from /b --bundle f --to f --group a --person b",
            "settings update",
            "settings unset",
            "settings rollback first",
            "token create join --ttl never",
            "token create join --ttl 0s",
            "realm create vo",
            "client create",
            "client update vo",
            "cluster status --output xml",
            "user set-password vo alice s3cret",
            "user create vo",
            "user set-end-time vo alice tomorrow",
            "user grant vo alice root",
            "user sessions vo alice --terminate x --terminate-all",
            "user password-link create vo alice --ttl 0s",
            "role grant vo auditor",
            "role grant vo auditor --user a --group b",
            "role grant vo manager --user a",
            "role grant vo root --user a",
            "policy create vo --rule deny --user a --group b",
            "policy create vo",
            "policy update vo two --rule deny",
            "policy update vo 2 --scope a --all-scopes",
            "policy update vo 2 --user a --all-users",
            "group move vo a",
            "group move vo a --to b --top",
            "user attribute set vo alice shell",
            "user label set vo alice =x",
            "user certificate add vo alice",
            "user certificate add vo alice --subject CN=a",
            "user certificate remove vo alice --pem-file f --subject CN=a --issuer CN=b",
            "user ssh-key add vo alice ssh-ed25519",
            "user linked-account add vo alice --kind ldap --issuer i --subject s",
            "explain token --realm vo",
            "import --realm vo --file f --parallel 0",
            "cluster status --token-file t",
        ] {
            let argv = ["woadctl"].into_iter().chain(line.split(' ').filter(|word| !word.is_empty()));
            assert!(Cli::try_parse_from(argv).is_err(), "{line}");
        }
    }
}
