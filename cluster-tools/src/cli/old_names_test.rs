//! Checks that the names from earlier releases keep their meaning.

use std::ffi::{OsStr, OsString};

use clap::{ArgMatches, Command};
use serde_json::Value;
use woad_admin_api::role::RoleName;

use super::realm_arg::match_args;
use super::tree::build_command;

/// Command lines with an alias, each with the same line without the alias.
const ALIASES: &[(&str, &str)] = &[
    ("idm list vo", "source list vo"),
    ("identity-managers list vo", "source list vo"),
    ("idm people vo corp", "source users vo corp"),
    ("idm preview vo corp --person alice", "source preview vo corp --user alice"),
    ("receiver list vo", "subscription list vo"),
    ("receiver on vo crm", "subscription enable vo crm"),
    ("receiver off vo crm", "subscription disable vo crm"),
    ("receiver refused vo crm", "subscription rejections vo crm"),
    ("letter set vo invitation --file f", "email-template update vo invitation --file f"),
    ("mail list", "email list"),
    ("mails list", "email list"),
    ("rules show vo", "aup show vo"),
    ("rule show vo", "aup show vo"),
    ("rules remove vo", "aup delete vo"),
    ("rules rm vo", "aup delete vo"),
    ("invite refuse vo 1", "invitation reject vo 1"),
    ("invite withdraw vo 1", "invitation revoke vo 1"),
    (
        "rehearse --old https://a.example --requests r --client-id c --client-secret-file s",
        "compare --old https://a.example --requests r --client-id c --client-secret-file s",
    ),
    ("app-policy save vo wiki --file f", "app-policy update vo wiki --file f"),
    ("app-policy create vo wiki --file f", "app-policy update vo wiki --file f"),
    (
        "app-policy save vo wiki --only --dry-run --questions q",
        "app-policy update vo wiki --only --dry-run --requests q",
    ),
    ("registration refuse vo lena --reason r", "registration reject vo lena --reason r"),
    ("group request refuse vo 1 --reason r", "group request reject vo 1 --reason r"),
    ("app-role turn-down vo a --user u", "app-role reject vo a --user u"),
    ("app-role withdraw vo a --user u", "app-role revoke vo a --user u"),
    ("user withdraw vo alice reader", "user revoke vo alice reader"),
    ("role withdraw vo auditor --user u", "role revoke vo auditor --user u"),
    ("review withdraw vo 2 --user u", "review revoke vo 2 --user u"),
    ("key withdraw vo k", "key revoke vo k"),
    ("lifecycle go-on vo", "lifecycle approve vo"),
    ("lifecycle spare vo --user u", "lifecycle exempt vo --user u"),
    ("organisation set vo g --name n --identity-manager s", "organisation set vo g --name n --source s"),
    ("organisation delete vo g --keep-identity-manager", "organisation delete vo g --keep-source"),
    (
        "backup extract --bundle b --group g --out f --deleted-people",
        "backup extract --bundle b --group g --out f --deleted-users",
    ),
    ("policy update vo 2 --everybody", "policy update vo 2 --all-users"),
    ("client update vo c --approved-for-everybody", "client update vo c --approved-for-all-users"),
    (
        "review create vo --name n --group g --ends 2099-03-31 --withdraw-unanswered",
        "review create vo --name n --group g --ends 2099-03-31 --revoke-unanswered",
    ),
    ("client rotate-secret vo c --end-tokens", "client rotate-secret vo c --revoke-tokens"),
    ("user sessions vo alice --end s", "user sessions vo alice --terminate s"),
    ("user sessions vo alice --end-all", "user sessions vo alice --terminate-all"),
    ("key rotate vo --alg RS256 --at-once", "key rotate vo --alg RS256 --immediately"),
    ("token create join --reader", "token create join --read-replica"),
    ("upgrade run --patience 1m", "upgrade run --timeout 1m"),
    ("settings set backup.keep=3", "settings update backup.keep=3"),
    (
        "user link-identity add vo alice --kind oidc --issuer https://a.example --subject 1",
        "user linked-account add vo alice --kind oidc --issuer https://a.example --subject 1",
    ),
    ("application list vo", "client list vo"),
];

/// Renamed options: the command, the earlier option, the current option, and a value.
const OPTIONS: &[(&str, &str, &str, &str)] = &[
    ("realm update vo", "--person-tokens-per-minute", "--user-tokens-per-minute", "9"),
    ("realm update vo", "--support-mail", "--support-email", "a@example.org"),
    ("realm update vo", "--requests-mail", "--requests-email", "a@example.org"),
    ("realm update vo", "--mail-language", "--email-language", "en"),
    ("realm update vo", "--second-factor-for", "--mfa-required-for", "roles"),
    ("realm update vo", "--second-factor-groups", "--mfa-required-groups", "g"),
    ("realm update vo", "--end-grace-days", "--expiry-grace-days", "7"),
    ("client update vo c", "--require-second-factor", "--require-mfa", "true"),
    ("source update vo corp", "--base", "--base-dn", "o=x"),
    ("source update vo corp", "--group-base", "--group-base-dn", "o=x"),
    ("source update vo corp", "--newcomers", "--jit", "create"),
    ("source update vo corp", "--institutes", "--idps", "urn:x"),
    ("source update vo corp", "--second-factor", "--mfa", "otp"),
    ("source update vo corp", "--trust-addresses", "--trust-emails", "true"),
    ("source update vo corp", "--equal-addresses", "--equal-emails", "omit"),
    ("source update vo corp", "--secret-ends", "--secret-expires", "2099-01-31"),
    ("source update vo corp", "--vouches-for", "--reauth-interval", "1d"),
    ("access vo", "--application", "--client", "wiki"),
    ("app-role list vo", "--application", "--client", "wiki"),
    ("app-role assignments vo", "--application", "--client", "wiki"),
    ("review create vo --name n --ends 2099-03-31", "--application", "--client", "wiki"),
    ("subscription create vo crm --to https://a.example", "--application", "--client", "wiki"),
    ("subscription update vo crm", "--application", "--client", "wiki"),
    ("group request list vo", "--state", "--status", "pending"),
    ("email list", "--state", "--status", "sent"),
    ("webhook list", "--state", "--status", "sent"),
    ("audit list vo", "--address", "--ip", "192.0.2.1"),
    ("backup extract --bundle b --group g --out f", "--leave-out", "--exclude-author", "ann"),
];

/// Command lines of superseded commands, each with the hidden command that still runs it.
const HIDDEN_COMMANDS: &[(&str, [&str; 2])] = &[
    ("receiver set vo crm --to https://a.example", ["subscription", "set"]),
    ("rules set vo --page https://a.example", ["aup", "set"]),
    ("app-role set vo wiki/editor", ["app-role", "set"]),
    ("organisation set vo acme --name Acme", ["organisation", "set"]),
    ("exchange permit vo", ["exchange", "permit"]),
    ("exchange deny vo", ["exchange", "deny"]),
];

fn match_line(root: &Command, line: &str) -> ArgMatches {
    let argv = ["woadctl"].into_iter().chain(line.split(' ')).map(OsString::from).collect();
    match_args(root, argv, Some(OsStr::new("default"))).unwrap_or_else(|error| panic!("{line}: {error}")).matches
}

#[test]
fn old_spellings_are_aliases_or_hidden_commands() {
    let root = build_command();
    for (old, new) in ALIASES {
        assert_eq!(match_line(&root, old), match_line(&root, new), "{old}");
    }
    for (old, [noun, verb]) in HIDDEN_COMMANDS {
        let matches = match_line(&root, old);
        let (name, inner) = matches.subcommand().unwrap();
        assert_eq!((name, inner.subcommand_name()), (*noun, Some(*verb)), "{old}");
        assert!(root.find_subcommand(noun).unwrap().find_subcommand(verb).unwrap().is_hide_set(), "{old}");
    }
}

#[test]
fn old_options_are_aliases() {
    let root = build_command();
    for (command, old, new, value) in OPTIONS {
        let parse = |option: &str| match_line(&root, &format!("{command} {option} {value}"));
        assert_eq!(parse(old), parse(new), "{command} {old}");
    }
}

/// Returns the parsed value of an argument of a command that consists of a noun and a verb.
fn parsed_value<T: Clone + Send + Sync + 'static>(root: &Command, line: &str, id: &str) -> T {
    let matches = match_line(root, line);
    let (_, verb) = matches.subcommand().and_then(|(_, noun)| noun.subcommand()).unwrap();
    verb.get_one::<T>(id).unwrap().clone()
}

#[test]
fn value_aliases_map_to_the_released_values() {
    let root = build_command();
    for (option, field, expected) in [
        ("--client-registration users", "client_registration", "people"),
        ("--client-registration people", "client_registration", "people"),
        ("--mfa-required-for all-users", "second_factor_for", "everybody"),
        ("--mfa-required-for none", "second_factor_for", "nobody"),
        ("--editable-fields none", "editable_fields", "none"),
    ] {
        assert_eq!(parsed_value::<Value>(&root, &format!("realm update vo {option}"), field), expected, "{option}");
    }
    assert_eq!(parsed_value::<String>(&root, "source update vo corp --jit reject", "newcomers"), "refuse");
    assert_eq!(parsed_value::<String>(&root, "source update vo corp --jit refuse", "newcomers"), "refuse");
    for spelling in ["user-administrator", "people-administrator"] {
        let role: RoleName = parsed_value(&root, &format!("role grant vo {spelling} --user u"), "role");
        assert_eq!(role.name(), "people-administrator");
    }
}

#[test]
fn needs_approval_does_not_take_the_role_for_its_value() {
    let root = build_command();
    for (line, expected) in [
        ("app-role update --needs-approval wiki/editor", true),
        ("app-role update --needs-approval vo wiki/editor", true),
        ("app-role update vo wiki/editor --needs-approval", true),
        ("app-role update --needs-approval false wiki/editor", false),
        ("app-role update vo wiki/editor --needs-approval false", false),
        ("app-role create --needs-approval wiki/editor", true),
    ] {
        assert_eq!(parsed_value::<bool>(&root, line, "needs_approval"), expected, "{line}");
        assert_eq!(parsed_value::<String>(&root, line, "role"), "wiki/editor", "{line}");
    }
}
