//! Calls domain functions from a panel and translates their errors.

use raft_store_core::{Abort, Tx, View};
use woad_authorization::Done;
use woad_identity::DomainError;
use woad_identity::step::{self, NoStep};
use woad_ui::error::PageError;
use woad_ui::outcome::Outcome;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;

/// Runs a read, separating domain errors from storage failures.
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

/// Runs a write in a transaction, separating domain errors from storage failures.
pub(crate) async fn change<T: Send>(
    visitor: &Visitor,
    act: impl Fn(&mut Tx<'_>) -> Done<T> + Send + Sync,
) -> Result<Result<T, DomainError>, PageError> {
    visitor.transact(|tx| step::all(tx, |tx| Ok(act(tx)?))).await
}

/// Returns an error's message in the user's language. Rare errors and Cedar's policy errors stay in English after a
/// short introduction.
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

/// Converts the result of a button's action to an outcome message.
pub(crate) fn outcome(lang: Lang, done: Result<(), DomainError>) -> Outcome {
    done.map_or_else(|refused| Outcome::bad(words(lang, &refused)), |()| Outcome::good(lang.text("panel-done")))
}
