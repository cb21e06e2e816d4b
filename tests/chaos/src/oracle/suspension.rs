//! I5: every replica rejects the tokens of a suspended user until the user is resumed.

use super::{Known, Span};
use crate::verdict::Violation;

/// One suspension, and the attempts to use the user's earlier tokens during and after it.
#[derive(Clone, Debug, Default)]
pub(crate) struct Suspension {
    /// The timing and outcome of the suspension request.
    pub(crate) suspended: Option<(Span, Known)>,
    /// Attempts to use a token: the node, the kind of use, the timing, and whether it succeeded. None is made after the
    /// user is resumed.
    pub(crate) used: Vec<(usize, &'static str, Span, bool)>,
}

impl Suspension {
    /// Returns a violation if an attempt that began after the acknowledged suspension succeeded.
    pub(crate) fn check(&self) -> Option<Violation> {
        let (over, _) = self.suspended.filter(|(_, known)| *known == Known::Done)?;
        self.used.iter().find(|(_, _, span, worked)| *worked && span.after(over)).map(|(node, what, span, _)| {
            let late = span.start.duration_since(over.end);
            Violation::new("I5", format!("{what} was accepted at node {} {late:?} after a suspension was acknowledged", node + 1))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::super::span;
    use super::*;

    #[test]
    fn what_works_after_an_answered_suspension_is_a_violation() {
        let used = |at| vec![(0, "a refresh", at, true), (1, "userinfo", span(50, 60), false)];
        let check = |known, at| Suspension { suspended: Some((span(10, 20), known)), used: used(at) }.check();
        assert_eq!(check(Known::Done, span(5, 30)), None);
        assert_eq!(check(Known::Unknown, span(21, 30)), None);
        assert!(check(Known::Done, span(21, 30)).is_some());
    }
}
