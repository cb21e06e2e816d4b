//! The top-level help, which lists the commands under headings.

use std::fmt::Write as _;

use clap::Command;

use super::tree::MAX_HELP_WIDTH;

/// The headings, each with its commands. A test checks that every visible command is in exactly one group.
const GROUPS: [(&str, &[&str]); 10] = [
    ("Cluster operation", &["setup", "cluster", "token", "upgrade", "backup", "settings"]),
    ("Signing in", &["login", "logout", "whoami"]),
    ("Realms", &["realm", "config", "aup", "organisation", "federation", "voms"]),
    (
        "Users and groups",
        &["user", "group", "member", "manager", "admin", "source", "registration", "invitation", "lifecycle"],
    ),
    ("Clients and tokens", &["client", "scope", "claim", "workload-issuer", "exchange", "key"]),
    ("Authorization", &["role", "policy", "app-role", "app-policy", "sign-in-rule", "hook", "access", "review"]),
    ("Events and email", &["subscription", "webhook", "email", "email-template"]),
    ("Import and export", &["import", "export", "compare"]),
    ("Diagnostics", &["audit", "report", "explain", "top", "log", "support-bundle"]),
    ("Other commands", &["demo", "completion", "man"]),
];

/// Replaces the flat list of commands in the help of `root` with one list for each group.
pub(super) fn with_grouped_commands(root: Command) -> Command {
    let mut template = "{about-with-newline}\n{usage-heading} {usage}\n\n".to_owned();
    for (heading, names) in GROUPS {
        template.push_str(render_group(&root, heading, names).trim_end());
        template.push_str("\n\n");
    }
    let style = root.get_styles().get_header();
    // Writing to a string cannot fail.
    let _ = write!(template, "{style}Options:{style:#}\n{{options}}{{after-help}}");
    root.help_template(template)
}

/// Renders one group as the help of a command of its own, so that clap wraps and styles it.
fn render_group(root: &Command, heading: &'static str, names: &[&'static str]) -> String {
    let summary_command =
        |name: &&'static str| Some(Command::new(*name).about(root.find_subcommand(name)?.get_about()?.clone()));
    let mut group = Command::new("woadctl")
        .disable_help_flag(true)
        .disable_help_subcommand(true)
        .max_term_width(MAX_HELP_WIDTH)
        .subcommand_help_heading(heading)
        .subcommands(names.iter().filter_map(summary_command))
        .help_template("{all-args}");
    group.render_help().ansi().to_string()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cli::tree::{build_command, declared_command};

    #[test]
    fn every_command_is_in_exactly_one_group() {
        let root = declared_command();
        let mut visible: Vec<&str> =
            root.get_subcommands().filter(|command| !command.is_hide_set()).map(Command::get_name).collect();
        let mut grouped: Vec<&str> = GROUPS.iter().flat_map(|(_, names)| names.iter().copied()).collect();
        visible.sort_unstable();
        grouped.sort_unstable();
        assert_eq!(visible, grouped, "GROUPS in cli/help.rs must list every command");
    }

    #[test]
    fn help_lists_the_commands_under_their_headings() {
        let help = build_command().render_help().to_string();
        for (heading, names) in GROUPS {
            let (_, section) = help.split_once(&format!("\n{heading}:")).unwrap_or_else(|| panic!("{heading}: {help}"));
            for name in names {
                assert!(section.contains(&format!("\n  {name}")), "{name}: {help}");
            }
        }
        assert!(help.contains("--socket") && help.contains("Exit codes:") && !help.contains("\nCommands:"), "{help}");
    }
}
