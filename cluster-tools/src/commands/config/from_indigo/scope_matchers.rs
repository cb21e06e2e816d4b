//! Translates `scope.matchers`, which decides which of INDIGO IAM's scopes take a path.

use std::collections::{BTreeMap, BTreeSet};

use super::ScriptLine;
use super::indigo_config::IndigoConfig;
use super::notes::MigrationNotes;
use super::realm_script::{to_args, woadctl_line};

/// The prefix of the path scopes that every realm has.
const BUILT_IN_PREFIX: &str = "storage.";

/// Returns the commands that create the path scopes that are not built in.
pub(super) fn build_script(config: &IndigoConfig, realm: &str, notes: &mut MigrationNotes) -> Vec<ScriptLine> {
    let mut matchers: BTreeMap<String, BTreeMap<String, String>> = BTreeMap::new();
    for (name, value) in config.entries_under("scope") {
        if let Some((index, field)) = name.strip_prefix("matchers[").and_then(|rest| rest.split_once("].")) {
            matchers.entry(index.to_owned()).or_default().insert(field.to_owned(), value);
        }
    }
    let mut prefixes = BTreeSet::new();
    for matcher in matchers.values() {
        let field = |name: &str| matcher.get(name).map_or("", String::as_str);
        match (field("type"), field("prefix")) {
            ("path", prefix) if prefix.starts_with(BUILT_IN_PREFIX) => {}
            ("path", prefix) if !prefix.is_empty() => drop(prefixes.insert(prefix)),
            ("regexp", _) if field("name") == "wlcg.groups" => {}
            _ => notes.add_action(format!(
                "the scope matcher {:?} is not translated: in Woad, a scope matches only itself or the paths below it",
                field("name")
            )),
        }
    }
    let comment = "The scopes that take a path. Remove --restricted if users may add one to their own clients:";
    let commands = prefixes
        .iter()
        .map(|prefix| woadctl_line(&to_args(&["scope", "create", realm, prefix, "--path", "--restricted"])));
    (!prefixes.is_empty()).then(|| ScriptLine::Comment(comment.to_owned())).into_iter().chain(commands).collect()
}
