//! Looking for an institute by the beginnings of words in its names, in any language, and in its domains.

use std::collections::{BTreeMap, BTreeSet};

use unicode_normalization::UnicodeNormalization as _;
use unicode_normalization::char::is_combining_mark;
use url::Url;
use woad_identity::text::fold;
use woad_saml::Institute;

/// Institutes of this category are not offered; a link can still lead there.
const HIDDEN: &str = "http://refeds.org/category/hide-from-discovery";
/// Words of a question that count, and of an institute.
const MAX_WORDS: (usize, usize) = (8, 200);

/// An institute as people choose it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Listed {
    /// Its entity id.
    pub entity_id: String,
    /// What it is called, by language.
    pub names: Vec<(String, String)>,
    /// Its domain or its host, which tells namesakes apart.
    pub domain: String,
}

impl Listed {
    /// Of any institute.
    #[must_use]
    pub fn of(institute: &Institute) -> Self {
        let host = || Url::parse(&institute.sign_in_url).ok()?.host_str().map(str::to_owned);
        let domain = institute.scopes.iter().find(|scope| !scope.starts_with('/')).cloned().or_else(host);
        Self {
            entity_id: institute.entity_id.clone(),
            names: institute.names.clone().into_iter().collect(),
            domain: domain.unwrap_or_default(),
        }
    }

    /// What it is called in a language, else in English, else in any.
    #[must_use]
    pub fn name(&self, language: &str) -> &str {
        let of = |wanted| self.names.iter().find(|(tag, _)| tag.split('-').next() == Some(wanted));
        of(language).or_else(|| of("en")).or(self.names.first()).map_or(&self.entity_id, |(_, name)| name)
    }
}

/// Without case and accents, which people leave out when they type.
fn words(text: &str) -> Vec<String> {
    let plain = |c| match c {
        'ø' => 'o',
        'ł' => 'l',
        'đ' => 'd',
        'ı' => 'i',
        other => other,
    };
    let folded: String = fold::word(text).nfd().filter(|c| !is_combining_mark(*c)).map(plain).collect();
    folded.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty()).map(str::to_owned).collect()
}

/// An index over a manager's institutes, which a node keeps in memory.
#[derive(Default)]
pub struct Search {
    /// Each with its words, a blank before each.
    all: Vec<(Listed, String)>,
    /// The places in `all` of those that have a word.
    by_word: BTreeMap<String, Vec<usize>>,
    known: BTreeSet<[u8; 32]>,
}

impl Search {
    /// Adds an institute, unless it is hidden or there already.
    pub fn add(&mut self, institute: &Institute) {
        if !self.known.insert(super::feeds::hash(&institute.entity_id))
            || institute.categories.iter().any(|one| one == HIDDEN)
        {
            return;
        }
        let listed = Listed::of(institute);
        let texts = institute.names.values().chain([&listed.domain, &institute.keywords]).chain(&institute.scopes);
        let own: BTreeSet<String> = texts.flat_map(|text| words(text)).take(MAX_WORDS.1).collect();
        let joined = own.iter().flat_map(|word| [" ", word]).collect();
        for word in own {
            self.by_word.entry(word).or_default().push(self.all.len());
        }
        self.all.push((listed, joined));
    }

    /// How many can be chosen.
    #[must_use]
    pub const fn count(&self) -> usize {
        self.all.len()
    }

    fn beginning<'a>(&'a self, prefix: &'a String) -> impl Iterator<Item = usize> + 'a {
        let words = self.by_word.range::<String, _>(prefix..).take_while(move |(word, _)| word.starts_with(prefix));
        words.flat_map(|(_, places)| places.iter().copied())
    }

    /// At most `limit` of those that have a word beginning with each word of the question, whole words first. Of an e-mail address
    /// the domain counts.
    #[must_use]
    pub fn find(&self, question: &str, limit: usize) -> Vec<&Listed> {
        let mut asked = words(question.rsplit('@').next().unwrap_or_default());
        asked.truncate(MAX_WORDS.0);
        if asked.is_empty() {
            return self.all.iter().take(limit).map(|(listed, _)| listed).collect();
        }
        let needles: Vec<String> = asked.iter().map(|word| format!(" {word}")).collect();
        // The lists of all words are walked in step: each holds every match, so the shortest one ends the search.
        let mut walks: Vec<_> = asked.iter().map(|word| self.beginning(word)).collect();
        let mut found: Vec<&Listed> = Vec::new();
        loop {
            for walk in &mut walks {
                let Some((listed, has)) =
                    walk.next().and_then(|place| self.all.get(place)).filter(|_| found.len() < limit)
                else {
                    return found;
                };
                if needles.iter().all(|needle| has.contains(needle))
                    && !found.iter().any(|known| std::ptr::eq(*known, listed))
                {
                    found.push(listed);
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn search() -> Search {
        let mut search = Search::default();
        for (scope, english, own, category) in [
            ("uzh.example", "University of Zurich", "Universität Zürich", ""),
            ("lodz.example", "University of Lodz", "Uniwersytet Łódzki", ""),
            ("test.example", "University of Tests", "", HIDDEN),
            ("uzh.example", "From a second source", "", ""),
        ] {
            search.add(&Institute {
                entity_id: format!("urn:{scope}"),
                names: [("en", english), ("de-ch", own)].map(|(tag, name)| (tag.to_owned(), name.to_owned())).into(),
                scopes: vec![scope.to_owned()],
                categories: vec![category.to_owned()],
                ..Institute::default()
            });
        }
        search
    }

    #[test]
    fn institutes_are_found_by_any_of_their_names_however_it_is_typed() {
        let search = search();
        for (question, found) in [
            ("ZÜR uni", "uzh.example"),
            ("universitat", "uzh.example"),
            ("lodzki", "lodz.example"),
            ("mira@uzh.example", "uzh.example"),
            ("univ of", "uzh.example lodz.example"),
            (" ", "uzh.example lodz.example"),
            ("zurich lodz", ""),
            ("tests", ""),
            ("second", ""),
        ] {
            let domains: Vec<&str> = search.find(question, 9).iter().map(|one| one.domain.as_str()).collect();
            assert_eq!(domains.join(" "), found, "{question}");
        }
        let first = search.find("uni", 1);
        assert_eq!(
            (first.len(), first[0].name("de"), first[0].name("fr")),
            (1, "Universität Zürich", "University of Zurich")
        );
    }
}
