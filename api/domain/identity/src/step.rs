//! Several decisions in one transaction: all take effect, or none.

use raft_store_core::{Abort, Tx, TxDecision};

use crate::Decided;
use crate::domain_error::{DomainError, Refusal};

/// Why a step was not taken.
#[derive(Debug)]
pub enum NoStep {
    /// See [`Abort`].
    Abort(Abort),
    /// The domain refused.
    Refused(DomainError),
}

impl From<Abort> for NoStep {
    fn from(abort: Abort) -> Self {
        Self::Abort(abort)
    }
}

/// Why a transaction stops and writes nothing. `E` is the protocol's answer.
#[derive(Debug)]
pub enum Stop<E> {
    /// See [`Abort`].
    Abort(Abort),
    /// What to answer.
    Answer(E),
}

impl<E> From<Abort> for Stop<E> {
    fn from(abort: Abort) -> Self {
        Self::Abort(abort)
    }
}

impl<E: From<DomainError>> From<NoStep> for Stop<E> {
    fn from(why: NoStep) -> Self {
        match why {
            NoStep::Abort(abort) => Self::Abort(abort),
            NoStep::Refused(refused) => Self::Answer(refused.into()),
        }
    }
}

/// A decision that can be one step of a larger transaction.
pub trait Step<T> {
    /// The decision's result.
    ///
    /// # Errors
    /// See [`NoStep`]. The transaction must then not be committed.
    fn step(self) -> Result<T, NoStep>;
}

impl<T, R: Refusal> Step<T> for Decided<T, R> {
    fn step(self) -> Result<T, NoStep> {
        let outcome = self.map_err(NoStep::Abort)?;
        outcome.into_inner().map_err(|refusal| NoStep::Refused(refusal.into()))
    }
}

/// Separates an answer for the client from a failure of the store.
///
/// # Errors
/// Inner: what [`Stop::Answer`] says. Outer: see [`Abort`].
pub fn answered<T, E>(looked: Result<T, Stop<E>>) -> Result<Result<T, E>, Abort> {
    match looked {
        Ok(seen) => Ok(Ok(seen)),
        Err(Stop::Answer(answer)) => Ok(Err(answer)),
        Err(Stop::Abort(abort)) => Err(abort),
    }
}

/// Takes all steps, or none.
///
/// # Errors
/// Inner: what [`Stop::Answer`] says. Outer: see [`Abort`].
pub fn all<T, E>(tx: &mut Tx<'_>, steps: impl FnOnce(&mut Tx<'_>) -> Result<T, Stop<E>>) -> Decided<T, E> {
    let answer = answered(steps(tx))?;
    Ok(if answer.is_ok() && tx.has_written() { TxDecision::Commit(answer) } else { TxDecision::NoWrite(answer) })
}
