//! The command line.

mod completion;
mod dispatch;
mod examples;
mod realm_word;
mod tree;

use clap::{Parser, Subcommand};

use crate::commands::{
    app_policy, app_role, audit, backup, client, cluster, config, exchange, explain, export, group, idm, import,
    invite, key, letter, lifecycle, log, mail, member, organisation, policy, realm, receiver, registration, report,
    restore, review, role, rules, scope, settings, setup, support, token, top, upgrade, user, voms,
};
use crate::connection::Connection;
use crate::demo;
use crate::output::{Colour, Format};

pub(crate) use dispatch::run;
pub(crate) use realm_word::{Line, Unfinished, read};
pub(crate) use tree::{command, declared};

const AFTER_HELP: &str = "\
The realm:
  It is a command's first word: woadctl user show vo alice. Where a word is missing, it is the realm that was left out, \
    and is taken from --realm, from the variable WOAD_REALM, or is the only one there is:
  woadctl user show alice --realm vo

Exit codes:
  0  done
  1  refused, or failed; nothing happened
  2  the command line can't be used
  3  no node answers, or it can't now; nothing happened
  4  whether it happened is not known";

/// Operates a cluster of Woad nodes.
#[derive(Parser)]
#[command(name = "woadctl", version, about, after_help = AFTER_HELP)]
pub(crate) struct Cli {
    #[command(flatten)]
    pub(crate) connection: Connection,
    /// How answers are written: wide has all columns, and cuts nothing to the terminal's width.
    #[arg(short, long, global = true, value_enum, default_value_t = Format::Table, help_heading = "Output")]
    pub(crate) output: Format,
    /// Whether tables have colours; auto: at a terminal, unless `NO_COLOR` is set.
    #[arg(long, global = true, value_enum, value_name = "WHEN", default_value_t = Colour::Auto, help_heading = "Output")]
    pub(crate) color: Colour,
    #[command(subcommand)]
    pub(crate) command: Command,
    /// What to add when there is no realm of the name that the line gives: it may have meant something else.
    #[arg(skip)]
    pub(crate) realm_hint: Option<String>,
}

#[derive(Subcommand)]
pub(crate) enum Command {
    /// Make this host a node: the first one of a new cluster, or one that joins. Asks for what the options don't say.
    Setup(Box<setup::SetupArgs>),
    /// The cluster and its members.
    #[command(subcommand, aliases = ["node", "nodes"])]
    Cluster(cluster::Command),
    /// Backups of the whole cluster. `woad restore` makes a new cluster of one.
    #[command(subcommand)]
    Backup(backup::Command),
    /// What `backup drill` was called.
    #[command(subcommand, hide = true)]
    Restore(restore::Command),
    /// Tokens by which nodes join.
    #[command(subcommand)]
    Token(token::Command),
    /// The level of the cluster, which rises after its nodes have a newer version.
    #[command(subcommand)]
    Upgrade(upgrade::Command),
    /// Settings of the whole cluster, such as the schedule of backups, with their history.
    #[command(subcommand)]
    Settings(settings::Command),
    /// Realms: issuers, each with keys and clients of its own.
    #[command(subcommand)]
    Realm(realm::Command),
    /// Clients of a realm.
    #[command(subcommand)]
    Client(Box<client::Command>),
    /// People of a realm.
    #[command(subcommand)]
    User(user::Command),
    /// Groups of a realm: a tree.
    #[command(subcommand)]
    Group(group::Command),
    /// Who is in a group.
    #[command(subcommand)]
    Member(member::MemberCommand),
    /// Who looks after a group: what it is for, and who is in it.
    #[command(subcommand)]
    Manager(member::ManagerCommand),
    /// Administrators of a realm.
    #[command(subcommand)]
    Admin(user::AdminCommand),
    /// Roles: what people may do in a realm, for how long, and by which group.
    #[command(subcommand)]
    Role(role::Command),
    /// Roles of applications: what people are in a wiki or a portal. They give no right in Woad itself.
    #[command(subcommand)]
    AppRole(app_role::Command),
    /// Cedar policies of applications, by which they are told who may do what.
    #[command(subcommand)]
    AppPolicy(app_policy::Command),
    /// Who has access to what, and why: today, or on a past date.
    Access(report::AccessArgs),
    /// Reports: use over time, what nobody uses, weak clients and settings.
    #[command(subcommand)]
    Report(report::Command),
    /// Review campaigns: somebody confirms or withdraws each access.
    #[command(subcommand)]
    Review(review::Command),
    /// Other systems that hear of changes: by webhooks, Shared Signals or SCIM.
    #[command(subcommand)]
    Receiver(receiver::Command),
    /// Organisations: groups that also have mail domains, a look and an identity manager.
    #[command(subcommand, alias = "organization")]
    Organisation(organisation::Command),
    /// Ends of accounts and clients: whose comes, and whether many may be suspended or removed at once.
    #[command(subcommand)]
    Lifecycle(lifecycle::Command),
    /// Rules of use (AUP): what everybody signs before they go on.
    #[command(subcommand, aliases = ["rule", "aup"])]
    Rules(Box<rules::Command>),
    /// Registrations: people who apply for an account, and who decides.
    #[command(subcommand)]
    Registration(registration::Command),
    /// Invitations: people join by a mailed link, without anybody's approval.
    #[command(subcommand, alias = "invitation")]
    Invite(invite::Command),
    /// Identity managers: directories and providers from which people come.
    #[command(subcommand, aliases = ["identity-manager", "identity-managers"])]
    Idm(idm::Command),
    /// Scope policies of a realm: which scopes people may have in their tokens.
    #[command(subcommand)]
    Policy(policy::Command),
    /// Scopes that a realm has of its own.
    #[command(subcommand)]
    Scope(scope::Command),
    /// Exchange policies of a realm: which clients may exchange whose tokens for their own.
    #[command(subcommand)]
    Exchange(exchange::Command),
    /// Virtual organisations, for people and sites of research grids.
    #[command(subcommand)]
    Voms(voms::Command),
    /// Why a token would have the scopes it would have, and a certificate the groups.
    #[command(subcommand)]
    Explain(explain::Command),
    /// Make people and groups from a file, or take over another server. Run again, it goes on where it broke off.
    Import(Box<import::ImportArgs>),
    /// Send the same reads to the old server and to this one, and list the differences.
    Rehearse(Box<crate::commands::rehearse::RehearseArgs>),
    /// Write the people and groups of a realm to a file of JSON lines. Never passwords.
    Export(export::ExportArgs),
    /// Audit chains: what happened, and proof that it was not rewritten.
    #[command(subcommand)]
    Audit(audit::Command),
    /// Signing keys of a realm.
    #[command(subcommand)]
    Key(key::Command),
    /// A live view of the nodes: requests, tokens, latencies, memory, disks. `q` ends it.
    Top(top::TopArgs),
    /// How much the nodes log.
    #[command(subcommand)]
    Log(log::Command),
    /// What a realm's mails say: its own texts in place of Woad's.
    #[command(subcommand)]
    Letter(letter::Command),
    /// Mails: whether they arrive, and those that wait for somebody to decide.
    #[command(subcommand)]
    Mail(mail::MailCommand),
    /// Webhooks: messages to other servers.
    #[command(subcommand)]
    Webhook(mail::WebhookCommand),
    /// Write one file with what a developer needs to find a fault, without secrets and names of people.
    SupportBundle(support::SupportArgs),
    /// A realm's configuration as files, and that of another server.
    #[command(subcommand)]
    Config(config::Command),
    /// Three nodes on this machine: people are loaded and sign in, one is suspended, and the leader is killed under load.
    Demo(demo::DemoArgs),
    /// Print a script with which a shell completes commands and options.
    Completion(completion::CompletionArgs),
    /// Write a manual page for each command.
    Man(completion::ManArgs),
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory as _;

    use super::*;

    fn understood(lines: &[&str]) {
        for line in lines {
            let words = ["woadctl"].into_iter().chain(line.split(' '));
            assert!(Cli::try_parse_from(words).is_ok(), "{line}");
        }
    }

    #[test]
    fn the_command_line_is_sound() {
        Cli::command().debug_assert();
    }

    #[test]
    fn commands_are_noun_and_verb() {
        understood(&[
            "cluster init",
            "cluster init --bundle /root/bundle.json",
            "cluster status --output json",
            "cluster remove 3 --yes",
            "cluster transfer",
            "cluster transfer --to 2",
            "upgrade plan",
            "upgrade finalise --yes",
            "backup extract --from s3://bucket/w --bundle f --credentials c --group a/b --to f --deleted-people",
            "settings show",
            "settings set backup.to=/srv/backup backup.every=24h",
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
            "client rotate-secret vo id --end-tokens --yes",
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
            "user withdraw vo alice reader",
            "user set-password vo alice --file -",
            "user link vo alice --ttl 30m",
            "user sessions vo alice --end-all",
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
            "exchange permit vo --from app --to fts --scope storage.read:/",
            "exchange deny vo --from-scope scim:read",
            "exchange list vo",
            "key list vo",
            "key rotate vo --alg es256 --at-once --yes",
            "key withdraw vo es256-1 --yes",
            "exchange delete vo 2 --yes",
            "scope create vo jobs --path --restricted",
            "letter set vo invitation --language de --file -",
            "letter preview vo invitation",
            "scope list vo",
            "scope update vo 1 --default",
            "scope delete vo 1 --yes",
            "policy show vo 2",
            "policy update vo 2 --rule permit --all-scopes --everybody",
            "group move vo a/b --to c",
            "group move vo a/b --top",
            "user attribute set vo alice shell=sh",
            "user attribute remove vo alice shell",
            "user label set vo alice hr.cern/status=ok",
            "user label remove vo alice hr.cern/status",
            "user certificate remove vo alice --subject CN=a --issuer CN=b",
            "user ssh-key add vo alice --file id.pub",
            "user ssh-key remove vo alice SHA256:x",
            "user link-identity add vo alice --kind oidc --issuer https://idp --subject 1",
            "user link-identity remove vo alice --kind saml --issuer https://idp --subject 1",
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
    fn words_of_earlier_releases_go_on_working() {
        understood(&[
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
    fn what_is_no_command_is_refused() {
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
            "settings set",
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
            "user sessions vo alice --end x --end-all",
            "user link vo alice --ttl 0s",
            "role grant vo auditor",
            "role grant vo auditor --user a --group b",
            "role grant vo manager --user a",
            "role grant vo root --user a",
            "policy create vo --rule deny --user a --group b",
            "policy create vo",
            "policy update vo two --rule deny",
            "policy update vo 2 --scope a --all-scopes",
            "policy update vo 2 --user a --everybody",
            "group move vo a",
            "group move vo a --to b --top",
            "user attribute set vo alice shell",
            "user label set vo alice =x",
            "user certificate add vo alice",
            "user certificate add vo alice --subject CN=a",
            "user certificate remove vo alice --pem-file f --subject CN=a --issuer CN=b",
            "user ssh-key add vo alice ssh-ed25519",
            "user link-identity add vo alice --kind ldap --issuer i --subject s",
            "explain token --realm vo",
            "import --realm vo --file f --parallel 0",
            "cluster status --token-file t",
        ] {
            let words = ["woadctl"].into_iter().chain(line.split(' ').filter(|word| !word.is_empty()));
            assert!(Cli::try_parse_from(words).is_err(), "{line}");
        }
    }
}
