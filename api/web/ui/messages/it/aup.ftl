# The rules of use: people read and sign them.
rules-title = Regole d’uso
rules-since = In vigore dal giorno { $day }.
rules-there = Le regole si trovano all’indirizzo { $address }
rules-signer = Firma con l’account { $user }.
rules-submit = Ho letto le regole e le firmo
rules-sign-in = Accedi per firmarle
rules-changed = Le regole sono cambiate mentre le leggeva. Le legga di nuovo.
rules-due-now = Legga e firmi le regole. Poi potrà proseguire.
rules-due-by = Firmi entro il giorno { $day }. Fino ad allora non cambia nulla.
rules-signed = Ha firmato il giorno { $day }.
rules-signed-until = La Sua firma vale fino al giorno { $day }. Può rinnovarla in qualsiasi momento.
rules-not-needed = Per l’account di un programma non serve alcuna firma.
account-rules = Regole d’uso
account-rules-read = Leggi le regole
account-done-rules = Ha firmato le regole d’uso.
