//! The columns that decide whether a user can sign in. If a list has several, any one of them can suspend the user.

use crate::heading::normalise_heading;

const TRUE_WORDS: &str = "true yes 1 wahr ja vrai oui vero sì si";
const FALSE_WORDS: &str = "false no 0 falsch nein faux non falso";
/// The states in which a user can sign in, or needs only a new password. Okta has an API name and a label for each.
const ACTIVE_STATES: &str = "active enabled provisioned pendinguseraction recovery passwordreset passwordexpired";
const SUSPENDED_STATES: &str =
    "suspended inactive disabled blocked archived staged lockedout deprovisioned deactivated";

/// Parts of headings that suggest a status or an end time, in the languages of the console.
const CLOSURE_HINTS: &str = "status enabled disabled active activated suspend lock closed terminat deleted aktiv sperr \
    actif statut bloqu attiv stato blocca sospes expir enddat validto validuntil leavedate austritt ablauf gültigbis \
    datedefin scadenza";
/// The columns of exports that have such a part, but only accompany the real status or end time.
const COMPANION_HEADINGS: [&str; 5] =
    ["statuschanged", "activated", "accountexpires", "accountlockouttime", "lockouttime"];

/// The bit of Active Directory's `userAccountControl` that disables an account.
const ACCOUNT_DISABLED: u32 = 2;

/// The way in which a column states the user's status.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum StatusColumn {
    /// True or a state. An empty cell states nothing.
    Active,
    /// Like [`Self::Active`], but an empty cell is invalid: PowerShell leaves it empty if it could not read the status.
    Required,
    /// True for a user who cannot sign in.
    Suspended,
    /// Filled for a user who has been deleted.
    DeletionTime,
    /// Active Directory's `userAccountControl`.
    AccountControl,
}

impl StatusColumn {
    /// Returns whether an empty cell is valid.
    pub(crate) const fn is_optional(self) -> bool {
        matches!(self, Self::Active | Self::Suspended | Self::DeletionTime)
    }

    /// Returns whether the cell lets the user sign in, or `None` if it is invalid.
    pub(crate) fn parse_is_active(self, cell: &str) -> Option<bool> {
        let word = cell.to_lowercase().replace([' ', '_'], "");
        let choose = |if_true: &str, if_false: &str| {
            let is_listed = |words: &str| words.split(' ').any(|listed| listed == word);
            (is_listed(if_true) || is_listed(if_false)).then(|| is_listed(if_true))
        };
        let state = choose(ACTIVE_STATES, SUSPENDED_STATES);
        match self {
            Self::Active | Self::Required => choose(TRUE_WORDS, FALSE_WORDS).or(state),
            Self::Suspended => choose(FALSE_WORDS, TRUE_WORDS).or(state),
            Self::DeletionTime => Some(false),
            Self::AccountControl => cell.parse::<u32>().ok().map(|bits| bits & ACCOUNT_DISABLED == 0),
        }
    }
}

/// Returns whether an unknown heading looks like that of a status or an end time.
pub(crate) fn is_closure_heading(heading: &str) -> bool {
    // Entra ID's template names the property in brackets, in every language.
    let name = normalise_heading(&heading.replace('[', " "));
    let is_unrelated =
        COMPANION_HEADINGS.contains(&name.as_str()) || ["password", "sync"].iter().any(|other| name.contains(other));
    !is_unrelated && CLOSURE_HINTS.split_whitespace().any(|hint| name.contains(hint))
}

/// Returns whether a cell could be a status or an end time.
pub(crate) fn is_closure_value(cell: &str) -> bool {
    StatusColumn::Active.parse_is_active(cell).is_some() || crate::date::is_date(cell)
}
