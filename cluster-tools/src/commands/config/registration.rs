//! Translates INDIGO IAM's self-registration settings into realm options.

use super::given::AllGiven;
use super::notes::Notes;
use super::realm::is_yes;

/// The settings under this property have no environment variables.
const BELOW: &str = "iam.registration";
/// The form fields besides name and email address, which have the same names in both products.
const FIELDS: [&str; 3] = ["affiliation", "notes", "certificate"];
const NEEDS: [&str; 3] = ["mandatory", "optional", "hidden"];

/// Returns the registration options for `woadctl realm create`.
pub(super) fn options(given: &AllGiven, notes: &mut Notes) -> Vec<String> {
    let mut words = Vec::new();
    if given.iter().any(|one| one.name == "profile=registration") {
        match given.get("IAM_REGISTRATION_REQUIRE_EXTERNAL_AUTHENTICATION").filter(|(_, value)| is_yes(value)) {
            Some((at, _)) => notes.see_to(format!(
                "users can register only after signing in at an external provider ({}, {}), which Woad cannot \
                 require: registration is off. Invite users (woadctl invite), or let anyone request an account \
                 (--registration approval)",
                at.name, at.place
            )),
            None => words.extend(["--registration", "approval"].map(str::to_owned)),
        }
    }
    let (mut fields, mut groups) = (Vec::new(), Vec::new());
    for (name, value) in given.below(BELOW) {
        let need = NEEDS.into_iter().find(|need| value.eq_ignore_ascii_case(need));
        if let (Some(field), Some(need)) = (FIELDS.into_iter().find(|field| name == behaviour(field)), need) {
            fields.push(format!("{field}={need}"));
        } else if name.starts_with("defaultgroups[") && name.ends_with("].name") && !value.contains(',') {
            groups.push(value);
        }
    }
    for (option, values, between) in [("--profile-fields", fields, " "), ("--default-groups", groups, ", ")] {
        if !values.is_empty() {
            words.extend([option.to_owned(), values.join(between)]);
        }
    }
    words
}

fn behaviour(field: &str) -> String {
    format!("fields.{field}.fieldbehaviour")
}
