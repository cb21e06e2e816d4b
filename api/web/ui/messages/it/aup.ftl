# Pages for reading and signing the acceptable use policy (AUP).
aup-title = Regole d’uso
aup-since = In vigore dal giorno { $day }.
aup-there = Le regole si trovano all’indirizzo { $address }
aup-signer = Firma con l’account { $user }.
aup-submit = Ho letto le regole e le firmo
aup-sign-in = Accedi per firmarle
aup-changed = Le regole sono cambiate mentre le leggeva. Le legga di nuovo.
aup-due-now = Legga e firmi le regole. Poi potrà proseguire.
aup-due-by = Firmi entro il giorno { $day }. Fino ad allora non cambia nulla.
aup-signed = Ha firmato il giorno { $day }.
aup-signed-until = La Sua firma vale fino al giorno { $day }. Può rinnovarla in qualsiasi momento.
aup-not-needed = Per l’account di un programma non serve alcuna firma.
account-aup = Regole d’uso
account-aup-read = Leggi le regole
account-done-aup = Ha firmato le regole d’uso.
