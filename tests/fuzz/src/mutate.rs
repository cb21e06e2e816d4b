//! Deterministic mutation of inputs, without coverage guidance.

/// A seeded pseudo-random number generator (splitmix64).
pub struct Rng(u64);

impl Rng {
    /// Creates a generator from a seed.
    #[must_use]
    pub const fn new(seed: u64) -> Self {
        Self(seed)
    }

    /// Returns the next number.
    pub fn next_u64(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut mixed = self.0;
        mixed = (mixed ^ (mixed >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        mixed ^ (mixed >> 31)
    }

    /// Returns a number below `end`, or zero if `end` is zero.
    pub fn below(&mut self, end: usize) -> usize {
        usize::try_from(self.next_u64() >> 1).unwrap_or_default() % end.max(1)
    }

    fn random_range(&mut self, length: usize) -> std::ops::Range<usize> {
        let from = self.below(length + 1);
        let max_length = (length - from).min(if self.below(4) == 0 { 64 } else { 8 });
        from..from + self.below(max_length + 1)
    }
}

/// The size limit for most inputs.
const USUAL_MAX_INPUT_BYTES: usize = 4 * 1024;
/// The size limit for all inputs, in bytes.
pub const MAX_INPUT_BYTES: usize = 64 * 1024;
const BOUNDARY_VALUES: [u64; 14] = [
    0,
    1,
    2,
    7,
    0x7f,
    0x80,
    0xff,
    0x7fff,
    0xffff,
    0x7fff_ffff,
    0xffff_ffff,
    0x7fff_ffff_ffff_ffff,
    u64::MAX - 1,
    u64::MAX,
];

/// A generator of new inputs that mutates a pool of existing ones.
pub struct Mutator<'a> {
    rng: Rng,
    corpus: &'a [Vec<u8>],
    dictionary: &'a [&'a str],
}

impl<'a> Mutator<'a> {
    /// Creates a mutator for a pool and a dictionary. The same arguments always produce the same inputs.
    #[must_use]
    pub fn new(seed: u64, corpus: &'a [Vec<u8>], dictionary: &'a [&'a str]) -> Self {
        Self { rng: Rng::new(seed), corpus, dictionary }
    }

    /// Returns the next mutated input.
    pub fn next_input(&mut self) -> Vec<u8> {
        let mut input = self.pick_from_pool();
        if self.rng.below(500) == 0 {
            return self.grow_by_repetition(&input);
        }
        for _ in 0..=self.rng.below(4) {
            self.mutate_once(&mut input);
        }
        input.truncate(USUAL_MAX_INPUT_BYTES);
        input
    }

    fn pick_from_pool(&mut self) -> Vec<u8> {
        let index = self.rng.below(self.corpus.len());
        self.corpus.get(index).cloned().unwrap_or_default()
    }

    /// Repeats one fragment up to the maximum input size, where costs that grow faster than the input become visible.
    fn grow_by_repetition(&mut self, input: &[u8]) -> Vec<u8> {
        let part = match self.rng.below(3) {
            0 => self.random_word(),
            1 => input[self.rng.random_range(input.len())].to_vec(),
            _ => input.to_vec(),
        };
        let head = input[..self.rng.below(input.len() + 1)].to_vec();
        let times = MAX_INPUT_BYTES / part.len().max(1);
        let mut out = [head, part.repeat(times)].concat();
        out.truncate(MAX_INPUT_BYTES);
        out
    }

    fn random_word(&mut self) -> Vec<u8> {
        let index = self.rng.below(self.dictionary.len());
        match self.dictionary.get(index) {
            Some(word) => word.as_bytes().to_vec(),
            None => (0..=self.rng.below(4)).map(|_| self.random_byte()).collect(),
        }
    }

    fn random_byte(&mut self) -> u8 {
        let number = self.rng.next_u64();
        if number & 0x100 == 0 { number.to_le_bytes()[0] } else { b' ' + number.to_le_bytes()[0] % 95 }
    }

    fn mutate_once(&mut self, input: &mut Vec<u8>) {
        let offset = self.rng.below(input.len() + 1);
        match self.rng.below(12) {
            0 if offset < input.len() => input[offset] ^= 1 << self.rng.below(8),
            1 if offset < input.len() => input[offset] = self.random_byte(),
            2 if offset < input.len() => {
                input[offset] = input[offset].wrapping_add(if self.rng.below(2) == 0 { 1 } else { 255 });
            }
            3 => drop(input.drain(self.rng.random_range(input.len()))),
            4 => {
                let copied = input[self.rng.random_range(input.len())].to_vec();
                input.splice(offset..offset, copied);
            }
            5 => {
                let copied = input[self.rng.random_range(input.len())].to_vec();
                let end = (offset + copied.len()).min(input.len());
                input.splice(offset..end, copied);
            }
            6 => {
                let other = self.pick_from_pool();
                input.truncate(offset);
                input.extend_from_slice(&other[self.rng.below(other.len() + 1)..]);
            }
            7 => {
                let other = self.pick_from_pool();
                let part = other[self.rng.random_range(other.len())].to_vec();
                input.splice(offset..offset, part);
            }
            8 => {
                let edge = BOUNDARY_VALUES[self.rng.below(BOUNDARY_VALUES.len())];
                let big_endian = edge.to_be_bytes();
                let little_endian = edge.to_le_bytes();
                let width = 1 << self.rng.below(4);
                let bytes = if self.rng.below(2) == 0 { &big_endian[8 - width..] } else { &little_endian[..width] };
                let end = (offset + width).min(input.len());
                input.splice(offset..end, bytes.iter().copied());
            }
            9 => {
                let range = self.rng.random_range(input.len());
                let word = self.random_word();
                input.splice(range, word);
            }
            10 => input.truncate(offset),
            _ => {
                let word = self.random_word();
                input.splice(offset..offset, word);
            }
        }
    }
}
