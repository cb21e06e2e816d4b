//! Calling the domain from a panel, and saying why it refused.

use raft_store_core::{Abort, Tx, View};
use woad_authorization::Done;
use woad_identity::DomainError;
use woad_identity::step::{self, NoStep};
use woad_ui::error::PageError;
use woad_ui::outcome::Outcome;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;

/// Reads.
pub(crate) async fn look<T: Send>(
    visitor: &Visitor,
    read: impl Fn(&View<'_>) -> Done<T> + Send + Sync,
) -> Result<Result<T, DomainError>, PageError> {
    let answer = |view: &View<'_>| -> Result<_, Abort> {
        match read(view) {
            Ok(found) => Ok(Ok(found)),
            Err(NoStep::Refused(refused)) => Ok(Err(refused)),
            Err(NoStep::Abort(abort)) => Err(abort),
        }
    };
    visitor.read(answer).await
}

/// Writes.
pub(crate) async fn change<T: Send>(
    visitor: &Visitor,
    act: impl Fn(&mut Tx<'_>) -> Done<T> + Send + Sync,
) -> Result<Result<T, DomainError>, PageError> {
    visitor.transact(|tx| step::all(tx, |tx| Ok(act(tx)?))).await
}

/// A refusal in the visitor's language. Rare ones, and what Cedar says of a policy, stay in English behind a few words.
pub(crate) fn words(lang: Lang, refused: &DomainError) -> String {
    let key = match refused.code {
        "no-such-user" => "refused-no-user",
        "no-such-group" => "refused-no-group",
        "no-such-client" => "refused-no-client",
        "no-such-role" => "refused-no-role",
        "no-such-identity-manager" => "refused-no-manager",
        "invalid-role" => "app-roles-name-hint",
        "needs-second-person" => "refused-two-people",
        "own-role" => "refused-own-role",
        "own-access" => "refused-own-access",
        "review-closed" => "refused-review-closed",
        "review-not-held" => "refused-review-not-held",
        "changed" => "refused-changed",
        "upgrade-not-finalised" => "refused-too-early",
        _ => return lang.with("refused-because", "why", refused.to_string()),
    };
    lang.text(key)
}

/// What became of a button's step.
pub(crate) fn outcome(lang: Lang, done: Result<(), DomainError>) -> Outcome {
    done.map_or_else(|refused| Outcome::bad(words(lang, &refused)), |()| Outcome::good(lang.text("panel-done")))
}
