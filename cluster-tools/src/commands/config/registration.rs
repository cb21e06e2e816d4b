//! People who register themselves: what of INDIGO IAM's settings becomes an option of the realm.

use super::given::AllGiven;
use super::notes::Notes;
use super::realm::is_yes;

/// The settings below this name have no variables.
const BELOW: &str = "iam.registration";
/// What a form can ask for beside names and address, as both products call it.
const FIELDS: [&str; 3] = ["affiliation", "notes", "certificate"];
const NEEDS: [&str; 3] = ["mandatory", "optional", "hidden"];

/// Options of `woadctl realm create`.
pub(super) fn options(given: &AllGiven, notes: &mut Notes) -> Vec<String> {
    let mut words = Vec::new();
    if given.iter().any(|one| one.name == "profile=registration") {
        match given.get("IAM_REGISTRATION_REQUIRE_EXTERNAL_AUTHENTICATION").filter(|(_, value)| is_yes(value)) {
            Some((at, _)) => notes.see_to(format!(
                "people register only after they have signed in elsewhere ({}, {}), which can't be required here: registration is \
                 off. Invite people (woadctl invite), or let anybody apply (--registration approval)",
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
