//! The report on accounts that have the same SAML identifier in different spellings.

use woad_identity::unchecked;

use super::table::{ReportColumns, ReportStep, scan_users, user_cells};

/// Starts the report of the pairs of accounts that probably belong to one user.
pub(super) fn start() -> (ReportColumns, ReportStep) {
    let step = scan_users(|view, realm, user| {
        let mut rows = Vec::new();
        // Of two equivalent spellings, at least one is not the canonical one.
        for identity in user.row.linked.iter().filter(|identity| identity.to_canonical().is_some()) {
            for (other, spelling) in unchecked::user::find_by_equivalent_identity(view, &realm.key, identity)? {
                let is_listed_with_other = spelling.to_canonical().is_some() && other.key.1 < user.key.1;
                if other.key != user.key && !is_listed_with_other {
                    let cells = [&other.row.user_name, &identity.issuer, &identity.subject];
                    rows.push(user_cells(&user).into_iter().chain(cells.map(|cell| cell.as_str().into())).collect());
                }
            }
        }
        Ok(rows)
    });
    (&["user_id", "user_name", "other_user_name", "idp", "identifier"], step)
}
