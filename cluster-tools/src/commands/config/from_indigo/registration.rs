//! Translates INDIGO IAM's self-registration settings into realm options.

use super::indigo_config::IndigoConfig;
use super::notes::MigrationNotes;
use super::realm_script::is_truthy;

/// The settings under this property have no environment variables.
const PROPERTY_PREFIX: &str = "iam.registration";
/// The form fields besides name and email address, which have the same names in both products.
const FIELDS: [&str; 3] = ["affiliation", "notes", "certificate"];
const FIELD_BEHAVIOURS: [&str; 3] = ["mandatory", "optional", "hidden"];

/// Returns the registration options for `woadctl realm create`.
pub(super) fn realm_options(config: &IndigoConfig, notes: &mut MigrationNotes) -> Vec<String> {
    let mut argv = Vec::new();
    if config.iter().any(|entry| entry.name == "profile=registration") {
        match config.get("IAM_REGISTRATION_REQUIRE_EXTERNAL_AUTHENTICATION").filter(|(_, value)| is_truthy(value)) {
            Some((setting, _)) => notes.add_action(format!(
                "users can register only after signing in at an external provider ({}, {}), which Woad cannot \
                 require: registration is off. Invite users (woadctl invitation), or let anyone request an account \
                 (--registration approval)",
                setting.name, setting.location
            )),
            None => argv.extend(["--registration", "approval"].map(str::to_owned)),
        }
    }
    let mut fields = Vec::new();
    let mut groups = Vec::new();
    for (name, value) in config.entries_under(PROPERTY_PREFIX) {
        let behaviour = FIELD_BEHAVIOURS.into_iter().find(|behaviour| value.eq_ignore_ascii_case(behaviour));
        if let (Some(field), Some(behaviour)) =
            (FIELDS.into_iter().find(|field| name == behaviour_property(field)), behaviour)
        {
            fields.push(format!("{field}={behaviour}"));
        } else if name.starts_with("defaultgroups[") && name.ends_with("].name") && !value.contains(',') {
            groups.push(value);
        }
    }
    for (option, values, separator) in [("--profile-fields", fields, " "), ("--default-groups", groups, ", ")] {
        if !values.is_empty() {
            argv.extend([option.to_owned(), values.join(separator)]);
        }
    }
    argv
}

fn behaviour_property(field: &str) -> String {
    format!("fields.{field}.fieldbehaviour")
}
