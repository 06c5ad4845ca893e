// Conditions on metadata: category = 'documents' AND (year >= 2020 OR NOT active)
grammar FilterGrammar;

options { caseInsensitive = true; }

filter : disjunction EOF ;

disjunction : conjunction ( OR conjunction )* ;

conjunction : negation ( AND negation )* ;

negation
    : NOT negation   # not
    | predicate      # plain
    ;

predicate
    : LEFT disjunction RIGHT                                    # group
    | field comparison literal                                  # compare
    | field NOT? IN LEFT literal ( COMMA literal )* RIGHT       # membership
    | field NOT? LIKE pattern=TEXT ( ESCAPE escape=TEXT )?      # like
    | field IS NOT? ( NULL | EMPTY )                            # nullness
    | NAME LEFT ( argument ( COMMA argument )* )? RIGHT ( comparison literal )?   # call
    | field                                                     # truth
    ;

argument : literal | field ;

comparison : EQ | NE | LT | LE | GT | GE ;

// NULL is read here so that the error can say what to write instead.
literal
    : TEXT            # textLiteral
    | NUMBER          # numberLiteral
    | TRUE            # trueLiteral
    | FALSE           # falseLiteral
    | DATETIME TEXT   # momentLiteral
    | NULL            # nullLiteral
    ;

field : key STEP* ( DOT key STEP* )* ;

// These keywords have their meaning only where no field can stand, so they may name one.
key : NAME | QUOTED | DATETIME | LIKE | ESCAPE | EMPTY ;

AND : 'AND' ;
OR : 'OR' ;
NOT : 'NOT' ;
IN : 'IN' ;
IS : 'IS' ;
NULL : 'NULL' ;
TRUE : 'TRUE' ;
FALSE : 'FALSE' ;
DATETIME : 'DATETIME' ;
LIKE : 'LIKE' ;
ESCAPE : 'ESCAPE' ;
EMPTY : 'EMPTY' ;

EQ : '=' | '==' ;
NE : '!=' | '<>' ;
LE : '<=' ;
LT : '<' ;
GE : '>=' ;
GT : '>' ;
LEFT : '(' ;
RIGHT : ')' ;
COMMA : ',' ;
DOT : '.' ;
STEP : '[' [0-9]* ']' ;

NUMBER : [+-]? ( [0-9]+ ( '.' [0-9]* )? | '.' [0-9]+ ) ( 'E' [+-]? [0-9]+ )? ;
TEXT : '\'' ( ~'\'' | '\'\'' )* '\'' ;
QUOTED : '"' ( ~'"' | '""' )* '"' ;
NAME : [\p{L}_] ( [\p{L}\p{M}\p{N}_-] | '\\.' | '\\\\' )* ;
SPACE : [ \t\r\n]+ -> skip ;

// Whatever is left becomes a token, so that the parser reports it with its position.
OTHER : . ;
